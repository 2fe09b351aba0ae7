/** Parses DER (X.690) without OpenSSL, so that costs.ts can limit the complexity of a certificate. Pure. */

export interface Value {
  readonly tag: number;
  readonly content: Buffer;
}

const TAG = { context: 0x80, constructed: 0x20, octetString: 0x04, long: 0x1f } as const;
/**
 * Tags that this parser rejects because they are not valid DER, although OpenSSL accepts them: a primitive SEQUENCE, a
 * primitive SET, and a constructed OCTET STRING.
 */
const NOT_DER: readonly number[] = [0x10, 0x11, 0x24];

/** Splits the bytes into their top-level ASN.1 values. Returns undefined if the bytes are not DER. */
export function valuesOf(bytes: Buffer): Value[] | undefined {
  const values: Value[] = [];
  for (let rest = bytes; rest.length > 0; ) {
    const value = firstValue(rest);
    if (value === undefined) return undefined;
    values.push(value);
    rest = value.rest;
  }
  return values;
}

/**
 * Returns an upper estimate of the number of ASN.1 values in these bytes, including those in extensions. For bytes that
 * are not DER, assumes the worst case: every value has the minimum size of two bytes.
 * @param most counting stops above this limit
 */
export function countValues(der: Buffer, most: number): number {
  let count = 0;
  const walk = (bytes: Buffer, isInExtension: boolean): void => {
    for (let rest = bytes; rest.length > 0 && count <= most; ) {
      const value = firstValue(rest);
      count += value === undefined ? rest.length / 2 : 1;
      if (value === undefined) return;
      // The value of an extension is an OCTET STRING that contains DER (RFC 5280, 4.1).
      const isExtension = value.tag === TAG.octetString && !isInExtension;
      if (isExtension || (value.tag & TAG.constructed) !== 0) walk(value.content, isInExtension || isExtension);
      else if (mayHideList(value)) count += value.content.length / 2;
      rest = value.rest;
    }
  };
  walk(der, false);
  return count;
}

/**
 * Whether this primitive value may hide nested values that must be counted. If the tag is context-specific, OpenSSL may
 * ignore the "primitive" flag and parse the content as a list. Printable text, such as a DNS name, is never parsed as a
 * list.
 */
const mayHideList = ({ tag, content }: Value): boolean =>
  (tag & TAG.context) !== 0 && content.some((byte) => byte < 0x20 || byte > 0x7e);

/** Reads a tag and a definite length (X.690, 8.1). undefined: the bytes do not begin with a complete DER value. */
function firstValue(bytes: Buffer): (Value & { rest: Buffer }) | undefined {
  const [tag, first] = bytes;
  if (tag === undefined || first === undefined || (tag & TAG.long) === TAG.long || NOT_DER.includes(tag)) return undefined;
  const start = 2 + Math.max(0, first - 0x80);
  if (first === 0x80 || first > 0x83 || start > bytes.length) return undefined;
  const end = start + (first < 0x80 ? first : bytes.readUIntBE(2, start - 2));
  return end > bytes.length ? undefined : { tag, content: bytes.subarray(start, end), rest: bytes.subarray(end) };
}

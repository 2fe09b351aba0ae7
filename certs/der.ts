/** Reads the structure of DER (X.690) without OpenSSL, for the limits in costs.ts. Pure. */

export interface Value {
  readonly tag: number;
  readonly content: Buffer;
}

const TAG = { context: 0x80, constructed: 0x20, octetString: 0x04, long: 0x1f } as const;
/**
 * OpenSSL also accepts these BER tags: a SEQUENCE or SET that is marked as primitive, and an OCTET STRING in pieces.
 */
const NOT_DER: readonly number[] = [0x10, 0x11, 0x24];

/** The values that follow each other in these bytes, without their inner values; undefined: the bytes are not DER. */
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
 * Returns an upper estimate of the number of ASN.1 values in these bytes, including those in extensions. Stops counting
 * when the number exceeds `most`. Bytes that are not DER count as one value for every two bytes, because a value has at
 * least two bytes.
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
 * Whether OpenSSL might parse this primitive value as a list of values. OpenSSL can do so under a context tag, even if
 * the tag says "primitive". Printable text, such as a DNS name, is never such a list.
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

/** Reads quantities: https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/ */

const QUANTITY = /^\+?(\d{1,30}(?:\.\d{0,30})?|\.\d{1,30})(?:([KMGTPE])i|[eE]([-+]?\d{1,3})|([numkMGTPE]))?$/;
const DECIMAL: Readonly<Record<string, number>> = { n: -9, u: -6, m: -3, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };
const BINARY = "KMGTPE";

/** Returns a quantity such as "250m", 0.25 or "1Gi" in thousandths, or NaN if the input is not a quantity. */
export function thousandths(quantity: unknown): number {
  const match = typeof quantity === "string" || typeof quantity === "number" ? QUANTITY.exec(String(quantity)) : null;
  if (match === null) return Number.NaN;
  const [, digits, binary, exponent, decimal = ""] = match;
  // Put the exponent into the text instead of multiplying, because a product such as 1.001 * 1000 is not exact.
  const value = Number(`${digits}e${Number(exponent ?? DECIMAL[decimal] ?? 0) + 3}`);
  return binary === undefined ? value : value * 1024 ** (BINARY.indexOf(binary) + 1);
}

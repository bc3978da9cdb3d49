const DECIMAL = /^\s*[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?\s*$/i;
const INFINITY = /^([+-]?)Inf(?:inity)?$/;

/** Many APIs, such as that of Prometheus, return numbers as text. NaN for anything else. */
export function numberOf(value: unknown): number | bigint {
  if (typeof value !== 'string') return typeof value === 'number' ? value : Number.NaN;
  if (isLargeInteger(value)) return BigInt(value);
  const text = value.replace(INFINITY, '$1Infinity');
  return DECIMAL.test(value) || INFINITY.test(value) ? Number(text) : Number.NaN;
}

/** Whether the text is an integer that `JSON.parse` may round. */
export function isLargeInteger(text: string): boolean {
  return /^-?[1-9]\d{15,299}$/.test(text) && !Number.isSafeInteger(Number(text));
}

/**
 * Turns large integers into strings, which keep every digit.
 * @param json must be valid
 */
export function quoteLargeIntegers(json: string): string {
  let isInString = false;
  return json.replace(/\\.|"|[-\d][-+.\deE]*/g, (token) => {
    if (token === '"') isInString = !isInString;
    return !isInString && isLargeInteger(token) ? `"${token}"` : token;
  });
}

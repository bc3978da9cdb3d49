/** Converts yes/no, on/off and true/false in any case. Other values are returned unchanged. */
export function coerceBoolean(value: unknown): unknown {
  if (typeof value !== 'string') return value;
  if (/^(?:true|yes|on)$/i.test(value)) return true;
  return /^(?:false|no|off)$/i.test(value) ? false : value;
}

/** Converts a string that holds a decimal number. Other values are returned unchanged. */
export function coerceNumber(value: unknown): unknown {
  const isDecimal = typeof value === 'string' && /^[+-]?\d+(?:\.\d+)?$/.test(value.trim());
  return isDecimal ? Number(value) : value;
}

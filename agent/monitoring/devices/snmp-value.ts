import snmp, { type Varbind } from 'net-snmp';

/** Null for an object that does not exist. */
export type SnmpValue = number | string | null;

export function decodedValue({ type, value }: Varbind): SnmpValue {
  if (typeof value === 'number' || typeof value === 'string') return value;
  if (!Buffer.isBuffer(value)) return null;
  if (type === snmp.ObjectType.Counter64) return unsigned(value);
  if (type === snmp.ObjectType.Opaque) return unwrapped(value);
  const text = value.toString('utf8');
  return (text.includes('\ufffd') ? value.toString('latin1') : text)
    .replace(/[\p{Cc}\p{Bidi_Control}]+/gu, ' ')
    .trim();
}

/** A number that is not negative. Some devices report numbers as text. */
export function amountOf(value: SnmpValue | undefined): number | null {
  if (typeof value === 'string') return /^\d{1,20}$/.test(value) ? Number(value) : null;
  return typeof value === 'number' && value >= 0 && Number.isFinite(value) ? value : null;
}

function unsigned(bytes: Buffer): number | null {
  return bytes.length > 9 ? null : bytes.reduce((sum, byte) => sum * 256 + byte, 0);
}

/** Net-SNMP and some vendors wrap floats and 64-bit numbers in an opaque value. */
function unwrapped(value: Buffer): number | null {
  const [tag, body] = [value.toString('hex', 0, 2), value.subarray(3)];
  if (tag === '9f78' && body.length === 4) return body.readFloatBE();
  if (tag === '9f79' && body.length === 8) return body.readDoubleBE();
  return tag === '9f76' || tag === '9f7b' ? unsigned(body) : null;
}

const LENGTH_MAX = 64;
const IPV4 = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/;
const IPV6 = /^[0-9a-f:]{2,39}(?:\d{1,3}(?:\.\d{1,3}){3})?$/i;

/**
 * @param text an address or CIDR range; empty allows any address
 * @returns a message for obvious errors; the server does the full validation
 */
export function addressRangeError(text: string): string | undefined {
  const range = text.trim();
  if (range === '') return undefined;
  const [address = '', bits, ...rest] = range.split('/');
  const bitsMax = bitsOf(address);
  const tooMany = bits !== undefined && !(/^\d{1,3}$/.test(bits) && Number(bits) <= bitsMax);
  if (bitsMax === 0 || rest.length > 0 || tooMany || range.length > LENGTH_MAX) {
    return 'Enter an IP address or CIDR range, such as 10.1.0.0/16 or 2001:db8::/32.';
  }
  return undefined;
}

/** Address length in bits; 0 if invalid. */
function bitsOf(address: string): number {
  const parts = IPV4.exec(address)?.slice(1);
  if (parts !== undefined) return parts.every((part) => Number(part) <= 255) ? 32 : 0;
  return address.includes(':') && IPV6.test(address) ? 128 : 0;
}

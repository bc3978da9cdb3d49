import { isUrl } from './parse-url';

/** Converts an international name to Punycode and removes IPv6 brackets. Other text is unchanged. */
export function asciiHost(host: string): string {
  const isInternational = /\P{ASCII}/u.test(host) && !/[\s/\\?#@:]/.test(host);
  if (isInternational && isUrl(`http://${host}`)) return new URL(`http://${host}`).hostname;
  return host.replace(/^\[([\da-f]*:[\da-f:.]+)\]$/i, '$1');
}

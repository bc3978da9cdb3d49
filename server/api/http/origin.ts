import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { TLSSocket } from 'node:tls';
import { isUrl } from '@/common/base/parse-url';

/**
 * The allowed host names. A DNS rebinding attack can point another site's name at this server but
 * cannot change the `Host` header. IP addresses involve no DNS and are safe.
 */
export interface HostRule {
  /** @param host the `Host` header, with or without a port */
  allows(host: string | undefined): boolean;
  /** Whether the request comes from this server's UI. */
  isOwnPage(request: Pick<IncomingMessage, 'headers' | 'socket'>): boolean;
}

/**
 * @param names additional host names, without ports
 * @param origin the public origin behind a proxy, such as `https://ops.example.org`
 */
export function createHostRule(names: readonly string[], origin?: string): HostRule {
  const outside = origin === undefined ? undefined : new URL(origin);
  const known = new Set(['localhost', ...names.map((name) => name.toLowerCase())]);
  return {
    allows(host) {
      const name = hostName(host);
      return name !== undefined && (isIP(name) !== 0 || known.has(name));
    },
    isOwnPage({ headers, socket }) {
      const { host } = headers;
      const listener = socket instanceof TLSSocket ? 'https:' : 'http:';
      const isOutside = outside !== undefined && host?.toLowerCase() === outside.host;
      return isSameOrigin(headers.origin, host, isOutside ? outside.protocol : listener);
    },
  };
}

/**
 * Whether `Origin`, which pages cannot forge, matches the request's host, port and scheme. The
 * scheme matters because a plaintext page can be tampered with.
 * @param scheme of the listener: `https:` or `http:`
 */
export function isSameOrigin(
  origin: string | undefined,
  host: string | undefined,
  scheme: string,
): boolean {
  if (origin === undefined || host === undefined || !isUrl(origin)) return false;
  const url = new URL(origin);
  if (url.protocol !== scheme) return false;
  return url.host === host.toLowerCase() && url.origin === origin.toLowerCase();
}

function hostName(host: string | undefined): string | undefined {
  if (host === undefined || !isUrl(`http://${host}/`)) return undefined;
  const url = new URL(`http://${host}/`);
  if (url.username !== '' || url.pathname !== '/') return undefined;
  return url.hostname.replace(/^\[|\]$/g, '');
}

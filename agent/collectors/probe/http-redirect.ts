import { isUtf8 } from 'node:buffer';
import { parseUrl } from '@/common/base/parse-url';
import type { HttpRequest } from './http-request';

export interface Redirect {
  readonly status: number;
  /** The header as Node.js reads it, with one character per byte. */
  readonly location: string;
}

export interface FirstRequest extends HttpRequest {
  /** The names of the headers that only the first origin may receive. */
  readonly privateHeaders: readonly string[];
}

/**
 * The request that follows a redirect, as curl makes it.
 * @returns undefined for an invalid or non-HTTP location
 */
export function redirected(
  first: FirstRequest,
  last: HttpRequest,
  { status, location }: Redirect,
): HttpRequest | undefined {
  const home = new URL(first.url);
  const to = parseUrl(locationText(location), new URL(last.url));
  if (to === undefined || !/^https?:$/.test(to.protocol)) return undefined;
  // A backend that redirects to its public name is still probed at its own address.
  if (to.hostname === first.servername && to.port === home.port) to.hostname = home.hostname;
  const isSameHost = to.hostname === home.hostname;
  const becomesGet =
    status === 303 ? last.method !== 'HEAD' : [301, 302].includes(status) && last.method === 'POST';
  const body = becomesGet ? undefined : last.body;
  const dropped = [
    ...(to.origin === home.origin ? [] : first.privateHeaders),
    ...(isSameHost ? [] : ['host']),
    ...(body === undefined ? ['content-length'] : []),
  ];
  return {
    ...last,
    url: to.href,
    method: becomesGet ? 'GET' : last.method,
    headers: Object.fromEntries(
      Object.entries(first.headers).filter(([name]) => !dropped.includes(name)),
    ),
    body,
    servername: isSameHost ? first.servername : undefined,
  };
}

function locationText(location: string): string {
  const bytes = Buffer.from(location, 'latin1');
  return isUtf8(bytes)
    ? bytes.toString()
    : location.replace(/[\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`);
}

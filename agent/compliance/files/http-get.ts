import { parseUrl } from '@/common/base/parse-url';
/** A function, so that no journal, log or report can contain the values. */
export type RequestHeaders = () => Readonly<Record<string, string>>;

const REDIRECTS_MAX = 20;
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];

/**
 * Follows redirects, and sends the headers only until one leaves the URL's origin.
 * @throws {Error} if there is no final response
 */
export async function httpGet(
  url: string,
  timeoutMs: number,
  headers?: RequestHeaders,
): Promise<Response> {
  const signal = AbortSignal.timeout(timeoutMs);
  let [next, sent] = [new URL(url), headers?.() ?? {}];
  for (let count = 0; count <= REDIRECTS_MAX; count++) {
    const response = await fetch(next, { signal, headers: sent, redirect: 'manual' });
    const location = response.headers.get('location');
    if (location === null || !REDIRECT_STATUSES.includes(response.status)) return response;
    await response.body?.cancel();
    const target = redirectTarget(location, next);
    if (target.origin !== next.origin) sent = {};
    next = target;
  }
  throw new Error('too many redirects');
}

/** The errors omit the location, which can contain a token. */
function redirectTarget(location: string, from: URL): URL {
  const target = parseUrl(location, from);
  if (
    target === undefined ||
    !/^https?:$/.test(target.protocol) ||
    target.username ||
    target.password
  )
    throw new Error('redirected to an invalid URL');
  if (from.protocol === 'https:' && target.protocol !== 'https:')
    throw new Error('redirected to a URL without TLS');
  return target;
}

import type { IncomingMessage } from 'node:http';
import { pipeline, Readable, type Transform } from 'node:stream';
import { arrayBuffer, json, text } from 'node:stream/consumers';
import { createBrotliDecompress, createGunzip, createInflate } from 'node:zlib';
import { openDirect } from '@/common/node/http-client';

interface BasicRequest {
  readonly method?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: string | Uint8Array<ArrayBuffer> | null | undefined;
  readonly redirect?: RequestRedirect | undefined;
  readonly signal?: AbortSignal | undefined;
}

type BasicResponse = Pick<Response, 'ok' | 'status' | 'url' | 'text' | 'json' | 'arrayBuffer'> & {
  readonly headers: ResponseHeaders;
  readonly body: ReturnType<typeof Readable.toWeb>;
};

const REDIRECTS_MAX = 20;
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];
const CREDENTIAL_HEADER = /^(?:authorization|proxy-authorization|cookie|host)$/i;
/** As long as `fetch` waits for the next part of a response. */
const IDLE_MS_MAX = 300_000;
const DECODERS = new Map<string, () => Transform>([
  ['gzip', createGunzip],
  ['x-gzip', createGunzip],
  ['deflate', createInflate],
  ['br', createBrotliDecompress],
]);

/**
 * The part of `fetch` that the agent uses, for a Node.js without executable memory. The built-in
 * one parses HTTP in WebAssembly, which is then unavailable.
 * @throws {TypeError} with the network error as its cause
 */
export async function basicFetch(
  url: string | URL,
  request: BasicRequest = {},
): Promise<BasicResponse> {
  try {
    return await follow(new URL(url), request, REDIRECTS_MAX);
  } catch (cause) {
    throw request.signal?.aborted
      ? request.signal.reason
      : new TypeError('fetch failed', { cause });
  }
}

async function follow(url: URL, request: BasicRequest, left: number): Promise<BasicResponse> {
  const { method, body, redirect = 'follow', signal = new AbortController().signal } = request;
  const headers = { accept: '*/*', 'user-agent': 'node', ...request.headers };
  // The global agent has the proxy settings of Node.js.
  const connection = { agent: undefined, timeout: IDLE_MS_MAX };
  const options = { method, headers, body: body ?? undefined, signal };
  const message = await openDirect(url, options, connection);
  const { statusCode = 0, headers: received } = message;
  const location = REDIRECT_STATUSES.includes(statusCode) ? received.location : undefined;
  if (location === undefined || redirect === 'manual') return responseOf(message, url);
  message.destroy();
  if (redirect === 'error') throw new Error('unexpected redirect');
  if (left === 0) throw new Error('redirect count exceeded');
  const target = new URL(location, url);
  return follow(target, redirected(request, statusCode, target.origin === url.origin), left - 1);
}

function redirected(request: BasicRequest, status: number, isSameOrigin: boolean): BasicRequest {
  const { method = 'GET', headers = {} } = request;
  const becomesGet = status === 303 ? method !== 'HEAD' : status < 303 && method === 'POST';
  const kept = Object.entries(headers).filter(
    ([name]) =>
      (isSameOrigin || !CREDENTIAL_HEADER.test(name)) && !(becomesGet && /^content-/i.test(name)),
  );
  const asGet = becomesGet && { method: 'GET', body: null };
  return { ...request, ...asGet, headers: Object.fromEntries(kept) };
}

function responseOf(message: IncomingMessage, url: URL): BasicResponse {
  const { statusCode: status = 0, headers } = message;
  const decoder = DECODERS.get(headers['content-encoding']?.toLowerCase() ?? '')?.();
  // The decoder passes an error on to its reader.
  const content = decoder ? pipeline(message, decoder, () => undefined) : message;
  const body = Readable.toWeb(content);
  return {
    ok: status >= 200 && status < 300,
    status,
    url: url.href,
    headers: new ResponseHeaders(
      Object.entries(headers).map(([name, value = '']) => [name, [value].flat().join(', ')]),
    ),
    body,
    text: () => text(body),
    json: () => json(body),
    arrayBuffer: () => arrayBuffer(body),
  };
}

/** The built-in `Headers` would load the built-in `fetch`. */
class ResponseHeaders implements Iterable<[string, string]> {
  readonly #values: ReadonlyMap<string, string>;

  constructor(entries: Iterable<[string, string]>) {
    this.#values = new Map(entries);
  }

  get(name: string): string | null {
    return this.#values.get(name.toLowerCase()) ?? null;
  }

  [Symbol.iterator](): Iterator<[string, string]> {
    return this.#values.entries();
  }
}

// Outgoing HTTP with a time limit and a size limit, for responses that are read into memory.
import { type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import type { RequestOptions } from 'node:https';

export interface HttpOptions {
  /** Default: GET. */
  readonly method?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: string | Uint8Array<ArrayBuffer> | undefined;
  /** For the whole exchange. Default: 15 seconds. */
  readonly timeoutMs?: number;
  /** Replaces `timeoutMs`. */
  readonly signal?: AbortSignal;
  /** Default: 1 MiB. */
  readonly bytesMax?: number;
  /** Returns the start of a longer body instead of throwing `ResponseTooLarge`. */
  readonly truncates?: boolean;
}

export interface HttpResponse {
  readonly status: number;
  readonly ok: boolean;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

export class ResponseTooLarge extends Error {
  readonly bytesMax: number;

  constructor(bytesMax: number) {
    super(`the response is larger than ${bytesMax} bytes`);
    this.bytesMax = bytesMax;
  }
}

const TIMEOUT_MS = 15_000;
const BYTES_MAX = 1_048_576;

/**
 * Calls an outside service through the connection pool and proxy settings of Node.js. By default a
 * redirect is returned, because following it could reach a host that nobody configured.
 */
export async function requestUrl(
  url: string,
  options: HttpOptions & { readonly followsRedirects?: boolean },
  send: Fetch = fetch,
): Promise<HttpResponse> {
  const response = await send(url, {
    method: options.method ?? 'GET',
    headers: options.headers ?? {},
    body: options.body ?? null,
    redirect: options.followsRedirects ? 'follow' : 'manual',
    signal: signalOf(options),
  });
  const { status, ok, body } = response;
  const text = body === null ? '' : await readText(body, options);
  return { status, ok, headers: Object.fromEntries(response.headers), text };
}

/**
 * Calls over a connection that the caller describes, such as a Unix socket or pinned TLS. Never
 * follows redirects. It also avoids loading `fetch`, which costs an agent several megabytes.
 */
export async function requestDirect(
  url: string | URL,
  options: HttpOptions,
  connection: RequestOptions,
): Promise<HttpResponse> {
  const response = await openDirect(url, options, connection);
  const status = response.statusCode ?? 0;
  const text = await readText(response, options);
  return { status, ok: status >= 200 && status < 300, headers: response.headers, text };
}

/** Like `requestDirect`, but the caller reads the body, and must bound it. */
export async function openDirect(
  url: string | URL,
  options: HttpOptions,
  connection: RequestOptions,
): Promise<IncomingMessage> {
  const send = new URL(url).protocol === 'https:' ? (await import('node:https')).request : request;
  const { method = 'GET', headers = {}, body } = options;
  // Without its own `timeout`, a request inherits that of its agent: 5 seconds for the global one.
  const defaults = { agent: false, timeout: 0 };
  const settings = { method, headers, signal: signalOf(options), ...defaults, ...connection };
  return new Promise<IncomingMessage>((resolve, reject) => {
    const outgoing = send(url, settings, resolve).on('error', reject);
    outgoing.on('timeout', () => outgoing.destroy(new Error('no response'))).end(body);
  });
}

function signalOf({ signal, timeoutMs = TIMEOUT_MS }: HttpOptions): AbortSignal {
  return signal ?? AbortSignal.timeout(timeoutMs);
}

/** Leaving the loop early closes the stream. */
export async function readText(
  body: AsyncIterable<Uint8Array>,
  { bytesMax = BYTES_MAX, truncates = false }: HttpOptions,
): Promise<string> {
  const pieces: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const piece of body) {
    pieces.push(piece);
    sizeBytes += piece.length;
    if (sizeBytes <= bytesMax) continue;
    if (truncates) break;
    throw new ResponseTooLarge(bytesMax);
  }
  return new TextDecoder().decode(Buffer.concat(pieces, Math.min(sizeBytes, bytesMax)));
}

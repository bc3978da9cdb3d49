import { type IncomingHttpHeaders, type IncomingMessage, request as requestHttp } from 'node:http';
import type { TlsTrust } from './service-address';
import { ServiceError, serviceError } from './service-error';

export interface TextRequest {
  /** `http:` or `https:`, without credentials. */
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Default: GET. */
  readonly method?: 'GET' | 'POST' | 'PUT';
  readonly body?: string;
  /** Connect to this Unix socket. The URL's host is then not resolved. */
  readonly socketPath?: string;
  readonly tls?: TlsTrust;
  /** A longer body is an error. */
  readonly bytesMax?: number;
  readonly signal: AbortSignal;
}

export interface TextResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

const BYTES_MAX = 1_048_576;

/**
 * Fetches text on a new connection. Redirects are returned, not followed, because the request data
 * is meant only for this URL. Node's `fetch` would cost several megabytes and lacks Unix sockets.
 * @throws {ServiceError}
 */
export async function fetchText(wanted: TextRequest): Promise<TextResponse> {
  const { signal } = wanted;
  const url = new URL(wanted.url);
  const where = wanted.socketPath ?? `${url.origin}${url.pathname}`;
  if (url.username !== '' || url.password !== '') {
    throw new ServiceError('broken', `the URL of ${where} must not contain a password`);
  }
  try {
    const response = await respond(url, wanted);
    const text = await bodyOf(response, where, wanted.bytesMax ?? BYTES_MAX);
    return { status: response.statusCode ?? 0, headers: response.headers, text };
  } catch (cause) {
    throw serviceError(where, cause, signal);
  }
}

async function respond(
  url: URL,
  { headers = {}, method = 'GET', body, socketPath, tls, signal }: TextRequest,
): Promise<IncomingMessage> {
  const request = url.protocol === 'https:' ? (await import('node:https')).request : requestHttp;
  return await new Promise((resolve, reject) => {
    const options = {
      method,
      headers,
      signal,
      agent: false,
      ...(socketPath && { socketPath }),
      ...tls,
    };
    request(url, options, resolve).on('error', reject).end(body);
  });
}

async function bodyOf(response: IncomingMessage, where: string, bytesMax: number) {
  const pieces: Buffer[] = [];
  let sizeBytes = 0;
  for await (const piece of response as AsyncIterable<Buffer>) {
    pieces.push(piece);
    sizeBytes += piece.length;
    if (sizeBytes > bytesMax) {
      response.destroy();
      throw new ServiceError('broken', `${where} returned more than ${bytesMax} bytes`);
    }
  }
  return Buffer.concat(pieces).toString('utf8');
}

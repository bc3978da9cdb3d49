import type { Agent, IncomingHttpHeaders } from 'node:http';
import { ResponseTooLarge, requestDirect } from '@/common/node/http-client';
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
  /** Reuses the connections of `openTlsPool`, which replaces `tls`. */
  readonly pool?: Agent;
  /** A longer body is an error. */
  readonly bytesMax?: number;
  readonly signal: AbortSignal;
}

export interface TextResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/**
 * Fetches text, by default on a new connection. Redirects are returned, not followed, because the
 * request data is meant only for this URL.
 * @throws {ServiceError}
 */
export async function fetchText(wanted: TextRequest): Promise<TextResponse> {
  const { signal, socketPath, tls, pool } = wanted;
  const url = new URL(wanted.url);
  const where = socketPath ?? `${url.origin}${url.pathname}`;
  if (url.username !== '' || url.password !== '') {
    throw new ServiceError('broken', `the URL of ${where} must not contain a password`);
  }
  try {
    const connection = pool ? { agent: pool } : { ...(socketPath && { socketPath }), ...tls };
    return await requestDirect(url, wanted, connection);
  } catch (cause) {
    if (cause instanceof ResponseTooLarge) {
      throw new ServiceError('broken', `${where} returned more than ${cause.bytesMax} bytes`);
    }
    throw serviceError(where, cause, signal);
  }
}

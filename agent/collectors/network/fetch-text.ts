import type { IncomingHttpHeaders } from 'node:http';
import type { RequestOptions } from 'node:https';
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
  /** Server certificates in PEM that are also trusted, whatever their name and issuer. */
  readonly pinned?: readonly string[];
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
 * Fetches text on a new connection. Redirects are returned, not followed, because the request data
 * is meant only for this URL.
 * @throws {ServiceError}
 */
export async function fetchText(wanted: TextRequest): Promise<TextResponse> {
  const { signal, socketPath, tls, pinned = [] } = wanted;
  const url = new URL(wanted.url);
  const where = socketPath ?? `${url.origin}${url.pathname}`;
  if (url.username !== '' || url.password !== '') {
    throw new ServiceError('broken', `the URL of ${where} must not contain a password`);
  }
  try {
    const trust = pinned.length > 0 ? await withPinned(tls, pinned) : tls;
    return await requestDirect(url, wanted, { ...(socketPath && { socketPath }), ...trust });
  } catch (cause) {
    if (cause instanceof ResponseTooLarge) {
      throw new ServiceError('broken', `${where} returned more than ${cause.bytesMax} bytes`);
    }
    throw serviceError(where, cause, signal);
  }
}

async function withPinned(
  tls: TlsTrust | undefined,
  pinned: readonly string[],
): Promise<RequestOptions> {
  const { checkServerIdentity } = await import('node:tls');
  const encoded = pinned.map((pem) => pem.replace(/-----[A-Z ]+-----|\s/g, ''));
  return {
    ca: [...(tls?.ca === undefined ? [] : [tls.ca]), ...pinned],
    allowPartialTrustChain: true,
    checkServerIdentity: (host, certificate) =>
      encoded.includes(certificate.raw.toString('base64'))
        ? undefined
        : checkServerIdentity(host, certificate),
  };
}

import { isLoopback } from '@/common/alerting/channels/loopback';
import { AppError, type ErrorCode } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { type HttpOptions, requestUrl } from '@/common/node/http-client';

/** Calls a server API procedure with a token's permissions. */
export type CallServer = <Answer>(
  type: 'query' | 'mutation',
  procedure: string,
  input: object,
) => Promise<Answer>;

const LIMITS = { bytesMax: 64 * 1_048_576, followsRedirects: true };

/**
 * @param url the server's URL; a token is never sent unencrypted over a network
 * @throws {AppError} INVALID for an unsuitable URL; calls throw the server's error or UNREACHABLE
 */
export function serverCall(url: string, token: string): CallServer {
  const { protocol, hostname } = new URL(url);
  if (protocol === 'http:' && !isLoopback(hostname)) {
    const why = 'tokens must not be sent unencrypted';
    throw new AppError(
      'INVALID',
      `Invalid server address ${url}: expected https://, because ${why}.`,
    );
  }
  return async <Answer>(type: 'query' | 'mutation', procedure: string, input: object) => {
    const words = JSON.stringify({ json: input });
    const place = `${url.replace(/\/+$/, '')}/api/trpc/${procedure}`;
    const response = await ask(
      type === 'query' ? `${place}?input=${encodeURIComponent(words)}` : place,
      {
        headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
        ...(type === 'query' ? {} : { method: 'POST', body: words }),
      },
    );
    return answerOf(parseJson(response)) as Answer;
  };
}

async function ask(url: string, options: HttpOptions): Promise<string> {
  try {
    return (await requestUrl(url, { ...options, ...LIMITS })).text;
  } catch (cause) {
    const { host } = new URL(url);
    const message = isDistrusted(cause)
      ? `The certificate of ${host} is not trusted. If it is self-signed, add its file to NODE_EXTRA_CA_CERTS.`
      : `The server at ${host} is not responding.`;
    throw new AppError('UNREACHABLE', message, { cause });
  }
}

/** Detects an OpenSSL certificate error in the cause of a `fetch` error. */
function isDistrusted(error: unknown): boolean {
  const { cause } = error as { readonly cause?: { readonly code?: unknown } };
  return /CERT|SIGNATURE|ALTNAME/.test(String(cause?.code));
}

interface Answered {
  readonly result?: { readonly data?: { readonly json?: unknown } };
  readonly error?: { readonly json?: { readonly message?: string } };
}

const REFUSED: ErrorCode = 'FORBIDDEN';

function answerOf(given: unknown): unknown {
  const { result, error } = (given ?? {}) as Answered;
  if (result !== undefined) return result.data?.json;
  throw new AppError(
    REFUSED,
    error?.json?.message ?? 'The server is still starting, or this is not an OpsBro server.',
  );
}

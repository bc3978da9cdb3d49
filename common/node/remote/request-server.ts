import { z } from 'zod';
import { AppError, messageOf } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { type HttpResponse, requestDirect, requestUrl } from '../http-client';
import { type Credentials, WHERE_THE_PIN_IS } from './credentials';
import { PinnedAgent } from './pinned-agent';

export interface ServerRequest {
  /** A procedure, with the query string of a query. */
  readonly path: string;
  /** Makes it a mutation. */
  readonly body?: string | undefined;
  /** Default: 15 seconds. */
  readonly timeoutMs?: number;
  readonly followsRedirects?: boolean;
}

/** The reason code of a failure that may pass, such as a restart of the server. */
export const SERVER_UNAVAILABLE = 'server-unavailable';

const BYTES_MAX = 256 * 1_048_576;
/** `fetch` waits no longer for a response to start. */
const FETCH_MS_MAX = 300_000;
const NOT_SENT = ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'UND_ERR_CONNECT_TIMEOUT'];

const envelope = z.union([
  z.object({ result: z.object({}) }),
  z.object({ error: z.object({ json: z.object({ message: z.string() }) }) }),
]);

/**
 * Calls the API with a token, after verifying the server.
 * @returns a tRPC response, which may hold the procedure's error
 * @throws {AppError} UNREACHABLE or UNAUTHENTICATED, with the fix
 */
export async function requestServer(
  credentials: Credentials,
  request: ServerRequest,
): Promise<HttpResponse> {
  const isChange = request.body !== undefined;
  const response = await send(credentials, request).catch((error: unknown) => {
    throw connectionFailure(credentials, error, isChange);
  });
  const { data } = envelope.safeParse(parseJson(response.text));
  if (data === undefined) throw unexpectedResponse(credentials.url, response.status, isChange);
  if (response.status !== 401 || !('error' in data)) return response;
  const fix = credentials.tokenSource ? ` ${REPLACE_TOKEN[credentials.tokenSource]}` : '';
  throw new AppError('UNAUTHENTICATED', `${data.error.json.message}${fix}`);
}

const REPLACE_TOKEN = {
  variable: 'Set OPSBRO_TOKEN to a token from Settings → API tokens.',
  login: 'Run "opsbro login" with a token from Settings → API tokens.',
} as const;

function send(
  credentials: Credentials,
  { path, ...request }: ServerRequest,
): Promise<HttpResponse> {
  const url = `${credentials.url}/api/trpc/${path}`;
  const { token, pin } = credentials;
  const options = {
    ...request,
    method: request.body === undefined ? 'GET' : 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    bytesMax: BYTES_MAX,
  };
  if (pin !== undefined && url.startsWith('https:'))
    return requestDirect(url, options, {
      agent: new PinnedAgent(pin, () => wrongPin(credentials)),
    });
  const isSlow = (request.timeoutMs ?? 0) > FETCH_MS_MAX;
  return isSlow ? requestDirect(url, options, { agent: undefined }) : requestUrl(url, options);
}

function wrongPin({ url, pinSource }: Credentials): AppError {
  const fix =
    pinSource === 'variable' ? 'update OPSBRO_PIN' : `run "opsbro login ${url} --pin PIN"`;
  return new AppError(
    'UNREACHABLE',
    `The certificate of ${url} does not match the pin, so the token was not sent. If the address is right, ${fix}. ${WHERE_THE_PIN_IS}`,
  );
}

/** @param isChange whether the server may have acted on a request whose response was lost */
function connectionFailure(credentials: Credentials, error: unknown, isChange: boolean): AppError {
  if (AppError.is(error)) return error;
  const { url, tokenSource } = credentials;
  // `fetch` wraps the system's error.
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  const { code } = cause as { readonly code?: unknown };
  const reason = typeof code === 'string' ? code : messageOf(cause);
  if (/CERT|SIGNATURE|ALTNAME/.test(String(code)))
    return untrustedCertificate(url, reason, { acceptsPin: tokenSource !== undefined });
  const { host } = new URL(url);
  const advice =
    isChange && !NOT_SENT.includes(reason)
      ? MAY_BE_APPLIED
      : 'Check the scheme, host and port, and that the server is running and listens on that address.';
  return new AppError(
    'UNREACHABLE',
    `The server at ${host} is not responding (${reason}). ${advice}`,
    {
      cause,
      reasonCode: SERVER_UNAVAILABLE,
    },
  );
}

const MAY_BE_APPLIED =
  'It may have received the request, so check the result before you repeat it.';

/**
 * @param code OpenSSL's verification result
 * @param acceptsPin false for a caller that reads neither the variables nor the login
 */
export function untrustedCertificate(
  url: string,
  code: string,
  { acceptsPin = true } = {},
): AppError {
  const fixes: Readonly<Record<string, string>> = {
    CERT_HAS_EXPIRED: "Renew it, or correct this host's clock.",
    CERT_NOT_YET_VALID: 'Check the clocks of both hosts.',
    ERR_TLS_CERT_ALTNAME_INVALID: 'Use a host name that it lists.',
  };
  const trust = acceptsPin
    ? `If it is self-signed, set OPSBRO_PIN or run "opsbro login ${url} --pin PIN". ${WHERE_THE_PIN_IS} For a private CA, add its file to NODE_EXTRA_CA_CERTS.`
    : 'Add its file, or that of its CA, to NODE_EXTRA_CA_CERTS.';
  const fix = fixes[code] ?? trust;
  return new AppError(
    'UNREACHABLE',
    `The certificate of ${new URL(url).host} is not trusted (${code}). ${fix}`,
  );
}

function unexpectedResponse(url: string, status: number, isChange: boolean): AppError {
  const start = `${url} returned HTTP ${status}`;
  if (status >= 500) {
    const advice = isChange && status !== 503 ? MAY_BE_APPLIED : 'Try again later.';
    const message = `${start}: the server is still starting, or its proxy cannot reach it. ${advice}`;
    return new AppError('UNREACHABLE', message, { reasonCode: SERVER_UNAVAILABLE });
  }
  const fixes: Readonly<Record<number, string>> = {
    413: "Raise the proxy's limit for request bodies.",
    421: `Add ${new URL(url).hostname} to OPSBRO_NAMES on the server, or use its IP address.`,
  };
  const fix = fixes[status] ?? "Use the dashboard's scheme, host and port, without a path.";
  return new AppError('UNREACHABLE', `${start} instead of an OpsBro response. ${fix}`);
}

/**
 * Why a service did not respond. `absent`: nothing is listening. `denied`: no permission for the
 * socket. `untrusted`: TLS verification failed. `unreachable`: no route or unknown name. `silent`:
 * timeout. `broken`: a truncated, oversized or invalid response.
 */
export type ServiceErrorKind =
  'absent' | 'denied' | 'untrusted' | 'unreachable' | 'silent' | 'broken';

/** A failed service request. The message is a sentence without a full stop. */
export class ServiceError extends Error {
  readonly kind: ServiceErrorKind;

  constructor(kind: ServiceErrorKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'ServiceFault';
    this.kind = kind;
  }
}

const KINDS: Readonly<Record<string, readonly [ServiceErrorKind, string]>> = {
  ECONNREFUSED: ['absent', 'connection refused'],
  ENOENT: ['absent', 'socket not found'],
  ENOTSOCK: ['absent', 'not a socket'],
  EACCES: ['denied', 'permission denied'],
  EPERM: ['denied', 'permission denied'],
  ENOTFOUND: ['unreachable', 'host not found'],
  EAI_AGAIN: ['unreachable', 'temporary DNS failure'],
  EHOSTUNREACH: ['unreachable', 'no route to host'],
  ENETUNREACH: ['unreachable', 'network unreachable'],
  ETIMEDOUT: ['silent', 'no response'],
  ECONNRESET: ['broken', 'connection reset'],
  EPIPE: ['broken', 'connection reset'],
};

/**
 * @param where the target without secrets, such as `127.0.0.1:6379`
 * @param signal the run's signal; once it has aborted, any error counts as a timeout
 */
export function serviceError(where: string, cause: unknown, signal: AbortSignal): ServiceError {
  if (cause instanceof ServiceError) return cause;
  if (signal.aborted) return new ServiceError('silent', `${where} timed out`);
  const code = codeOf(cause);
  if (code.startsWith('HPE_')) {
    const fault = wordsOf(cause, code).replace(/^Parse Error: /, '');
    return new ServiceError('broken', `${where} sent an invalid HTTP response: ${fault}`, {
      cause,
    });
  }
  const [kind, reason] = KINDS[code] ?? ofCertificate(cause) ?? ['broken', wordsOf(cause, code)];
  return new ServiceError(kind, `cannot connect to ${where}: ${reason}`, { cause });
}

/** Certificate error messages of OpenSSL and Node. Libraries replace the codes of these errors. */
const CERTIFICATE_FAULTS: readonly (readonly [RegExp, ServiceErrorKind, string])[] = [
  [
    /self.signed certificate|unable to (?:verify the first|get (?:local )?issuer) certificate/i,
    'untrusted',
    'its certificate is not trusted',
  ],
  [
    /does not match certificate's altnames/i,
    'untrusted',
    'its certificate does not match the host name',
  ],
  [/certificate has expired/i, 'broken', 'its certificate has expired'],
  [/certificate is not yet valid/i, 'broken', 'its certificate is not valid yet'],
];

function ofCertificate(cause: unknown): readonly [ServiceErrorKind, string] | undefined {
  const words = cause instanceof Error ? cause.message : '';
  const [, kind, reason] = CERTIFICATE_FAULTS.find(([mark]) => mark.test(words)) ?? [];
  return kind === undefined || reason === undefined ? undefined : [kind, reason];
}

/** Node.js aggregates the failures of a name with several addresses, such as localhost. */
function codeOf(cause: unknown): string {
  const { code, errors } = Object(cause) as { code?: unknown; errors?: unknown };
  const inner = Array.isArray(errors) ? Object(errors[0]).code : undefined;
  return String(code ?? inner ?? '');
}

/** Plain words for the reasons of OpenSSL. The first match applies. */
const TLS_REASONS: readonly (readonly [RegExp, string])[] = [
  [
    /wrong version number|packet length too long|record layer failure|unknown protocol/,
    'it does not use TLS on this port',
  ],
  [/protocol version|unsupported protocol/, 'it supports no common TLS version'],
  [/certificate required|bad certificate/, 'it requires a valid client certificate'],
  [/unrecognized name/, 'it has no certificate for this host name'],
  [
    /unsafe legacy renegotiation/,
    'it lacks secure TLS renegotiation, which only an HTTP probe with verify: false accepts',
  ],
  [/handshake failure/, 'it rejected the TLS handshake'],
];

function wordsOf(cause: unknown, code: string): string {
  const message = cause instanceof Error ? cause.message : String(cause);
  // OpenSSL's own message is meant for its developers. After a write, Node.js passes on only that.
  const reason = /:SSL routines:[^:]*:([^:\n]+)/.exec(message)?.[1];
  if (reason === undefined) return message || code;
  return TLS_REASONS.find(([mark]) => mark.test(reason))?.[1] ?? `TLS handshake failed (${reason})`;
}

/** User-facing text for network error codes. */
const WORDS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection closed by the remote host',
  EPIPE: 'connection closed by the remote host',
  UND_ERR_SOCKET: 'connection closed by the remote host',
  ENOTFOUND: 'host not found',
  EAI_AGAIN: 'temporary DNS failure',
  EDNS: 'DNS lookup failed',
  EHOSTUNREACH: 'no route to host',
  ENETUNREACH: 'no route to host',
  ETIMEDOUT: 'connection timed out',
  UND_ERR_CONNECT_TIMEOUT: 'connection timed out',
  EABORT: 'request timed out',
  CERT_HAS_EXPIRED: 'certificate has expired',
  DEPTH_ZERO_SELF_SIGNED_CERT: 'self-signed certificate',
  SELF_SIGNED_CERT_IN_CHAIN: 'certificate issuer is not trusted',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'certificate issuer is not trusted',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'certificate issuer is not trusted',
  ERR_TLS_CERT_ALTNAME_INVALID: 'certificate does not match the host name',
};

/** Nodemailer uses its own error codes and keeps the system error separately. */
function codeOf(error: Error): string {
  if ('originalCode' in error) return String(error.originalCode);
  return 'code' in error ? String(error.code) : '';
}

/** @returns a phrase without addresses or secrets */
export function networkErrorText(error: unknown): string {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (cause.name === 'TimeoutError') return 'request timed out';
    const code = codeOf(cause);
    const words = Object.hasOwn(WORDS, code) ? WORDS[code] : undefined;
    if (words !== undefined) return words;
    if (/wrong version number|EPROTO/.test(`${code} ${cause.message}`))
      return 'the server does not support TLS';
  }
  return 'connection failed';
}

const REASONS: Readonly<Record<string, string>> = {
  EADDRINUSE: 'the port is in use',
  EACCES: 'permission denied for ports below 1024',
  EADDRNOTAVAIL: 'address not available on this host',
  EINVAL: 'address not available on this host',
};

/** Why a port could not be opened, as a sentence. @param where such as `UDP 127.0.0.1:8125` */
export function portError(where: string, cause: unknown): Error {
  const { code, message } = Object(cause) as { code?: string; message?: string };
  const reason = REASONS[code ?? ''] ?? message ?? String(cause);
  return new Error(`Cannot listen on ${where}: ${reason}. Retrying at the next run.`, {
    cause,
  });
}

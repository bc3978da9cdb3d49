/**
 * Thrown by every failed call. `code` is the server's (`NOT_FOUND`, `FORBIDDEN`, `UNAUTHORIZED`,
 * `BAD_REQUEST`, `CONFLICT`, `SERVICE_UNAVAILABLE`, `TOO_MANY_REQUESTS` …), or `UNREACHABLE` if
 * the connection or certificate check failed.
 */
export class OpsbroError extends Error {
  readonly code: string;

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'OpsbroError';
    this.code = code;
  }
}

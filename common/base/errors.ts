/** Codes for expected failures. Any other exception is a bug. */
export type ErrorCode =
  | 'NOT_FOUND'
  | 'CONFLICT'
  | 'FORBIDDEN'
  | 'UNAUTHENTICATED'
  | 'INVALID'
  | 'UNREACHABLE'
  | 'BUSY'
  /** A limit per address, user or token. `BUSY` is for global limits. */
  | 'TOO_MANY';

/** The reason code of a conflict with something that has the same ID. */
export const ALREADY_EXISTS = 'already-exists';

const brand = Symbol.for('opsbro.app-error');

interface AppErrorOptions extends ErrorOptions {
  /** Delay before a retry may succeed. Also stated in the message. */
  readonly retryAfterMs?: number;
  /** Identifies the cause for programs, where `code` is too general. */
  readonly reasonCode?: string | undefined;
}

/** An expected failure. `message` is safe to show to users; `cause` is only logged. */
export class AppError extends Error {
  readonly code: ErrorCode;
  readonly retryAfterMs: number | undefined;
  readonly reasonCode: string | undefined;
  readonly [brand] = true;

  constructor(code: ErrorCode, message: string, options?: AppErrorOptions) {
    super(message, options);
    this.name = 'AppError';
    this.code = code;
    this.retryAfterMs = options?.retryAfterMs;
    this.reasonCode = options?.reasonCode;
  }

  /** Use instead of `instanceof`: Next loads its own copies of this module. */
  static is(value: unknown): value is AppError {
    return value instanceof Error && brand in value;
  }
}

/** The message of any thrown value, for logs and status reasons. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

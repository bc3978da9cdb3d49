import { TRPCClientError } from '@trpc/client';
import { z } from 'zod';
import type { CoveredAlert } from '@/common/alerting/engine/alert-settings';
import { AppError, type ErrorCode, messageOf } from '@/common/base/errors';
import { coveredAlert } from '@/common/protocol/rejection';

const CODES = {
  NOT_FOUND: true,
  CONFLICT: true,
  FORBIDDEN: true,
  UNAUTHENTICATED: true,
  INVALID: true,
  UNREACHABLE: true,
  BUSY: true,
  TOO_MANY: true,
} satisfies Record<ErrorCode, true>;

const RETRY_AFTER_MS_MAX = 600_000;

const errorData = z.object({
  code: z.string(),
  appCode: z.string().nullish(),
  reasonCode: z.string().max(64).nullish().catch(null),
  covered: coveredAlert.nullish().catch(null),
  retryAfterMs: z.number().min(0).max(RETRY_AFTER_MS_MAX).nullish().catch(null),
});

/** The server asks for a reconnect after the given delay. Nothing has failed. */
export function tryLater(message: string, retryAfterMs: number, options?: ErrorOptions): AppError {
  return new AppError('BUSY', message, { ...options, retryAfterMs });
}

/** An error response. `failed` is an internal server error. */
export interface ServerError {
  readonly code: ErrorCode | 'FAILED';
  readonly message: string;
  readonly retryAfterMs: number | undefined;
  readonly reasonCode: string | undefined;
  readonly covered?: CoveredAlert;
}

/** @returns undefined if the error came from the connection instead of the server */
export function serverErrorOf(error: unknown): ServerError | undefined {
  if (!(error instanceof TRPCClientError)) return undefined;
  const { data } = errorData.safeParse(error.data);
  if (data === undefined) return undefined;
  const retryAfterMs = data.retryAfterMs ?? undefined;
  const reasonCode = data.reasonCode ?? undefined;
  const covered = data.covered && { covered: data.covered };
  return { code: codeOf(data), message: error.message, retryAfterMs, reasonCode, ...covered };
}

/** Converts to an `AppError`. Internal server errors are retryable. */
export function asAppError(error: unknown): AppError {
  if (AppError.is(error)) return error;
  const response = serverErrorOf(error);
  if (response === undefined) {
    return new AppError('UNREACHABLE', messageOf(error), { cause: error });
  }
  const { message, retryAfterMs, reasonCode } = response;
  const options = { cause: error, reasonCode };
  if (retryAfterMs !== undefined) return tryLater(message, retryAfterMs, options);
  return new AppError(response.code === 'FAILED' ? 'BUSY' : response.code, message, options);
}

function codeOf({ code, appCode }: z.infer<typeof errorData>): ServerError['code'] {
  if (isErrorCode(appCode)) return appCode;
  return code === 'BAD_REQUEST' ? 'INVALID' : 'FAILED';
}

function isErrorCode(code: unknown): code is ErrorCode {
  return typeof code === 'string' && Object.hasOwn(CODES, code);
}

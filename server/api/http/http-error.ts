import { TRPCError } from '@trpc/server';
import { getHTTPStatusCodeFromError } from '@trpc/server/http';
import { asTrpcError } from '@/server/platform/trpc/error-codes';
import { inputErrors } from '@/server/platform/trpc/input-errors';

/** Maps an error to an HTTP response; undefined for unexpected errors. */
export function httpErrorOf(
  thrown: unknown,
): { readonly status: number; readonly message: string } | undefined {
  const error = asTrpcError(asCause(thrown));
  const status = getHTTPStatusCodeFromError(error);
  return status === 500 ? undefined : { status, message: wordsOf(error) };
}

function asCause(thrown: unknown): TRPCError {
  if (thrown instanceof TRPCError) return thrown;
  return new TRPCError({ code: 'INTERNAL_SERVER_ERROR', cause: thrown });
}

function wordsOf({ cause, message }: TRPCError): string {
  return cause?.name === 'ZodError'
    ? inputErrors(cause as Parameters<typeof inputErrors>[0])
    : message;
}

import { TRPCError } from '@trpc/server';
import { AppError } from '@/common/base/errors';
import { asTrpcError } from './error-codes';

/** Several times the number that a page uses. */
const SUBSCRIPTIONS_MAX = 256;

/**
 * Counts a subscription against its socket's limit from its first iteration to its end.
 * @throws {TRPCError} wrapping AppError BUSY if the limit is reached
 */
export async function* counted(
  values: AsyncIterable<unknown>,
  subscriptions: { open: number },
): AsyncGenerator<unknown> {
  if (subscriptions.open >= SUBSCRIPTIONS_MAX) {
    const message = `Limit of ${SUBSCRIPTIONS_MAX} subscriptions per connection reached. Stop some first.`;
    const cause = new AppError('BUSY', message);
    throw asTrpcError(new TRPCError({ code: 'INTERNAL_SERVER_ERROR', cause }));
  }
  subscriptions.open += 1;
  try {
    yield* values;
  } finally {
    subscriptions.open -= 1;
  }
}

export function isIterable(value: unknown): value is AsyncIterable<unknown> {
  return typeof value === 'object' && value !== null && Symbol.asyncIterator in value;
}

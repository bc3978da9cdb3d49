import type { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { Json } from '@/common/base/json';

/**
 * What an agent answered, as it was asked for.
 * @param read gives undefined for anything else: an agent may be of another version, or lie
 * @throws {AppError} UNREACHABLE
 */
export function parseResponse<T>(answer: Json, read: (answer: Json) => T | undefined): T {
  const told = read(answer);
  if (told !== undefined) return told;
  const text = 'The agent returned an invalid response.';
  throw new AppError('UNREACHABLE', text);
}

/** For `parseResponse`: by a schema. */
export function bySchema<T>(form: z.ZodType<T>): (answer: Json) => T | undefined {
  return (answer) => form.safeParse(answer).data;
}

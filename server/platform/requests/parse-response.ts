import type { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { Json } from '@/common/base/json';

/**
 * Validates an agent's response.
 * @param read returns undefined for invalid data; agents are untrusted and versions differ
 * @throws {AppError} UNREACHABLE
 */
export function parseResponse<T>(answer: Json, read: (answer: Json) => T | undefined): T {
  const parsed = read(answer);
  if (parsed !== undefined) return parsed;
  const text = 'The agent returned an invalid response.';
  throw new AppError('UNREACHABLE', text);
}

/** A schema-based reader for `parseResponse`. */
export function bySchema<T>(form: z.ZodType<T>): (answer: Json) => T | undefined {
  return (answer) => form.safeParse(answer).data;
}

import { DURATION_FORM, parseDuration } from '@/common/base/duration';
import type { KvRecord, KvWrite } from '@/common/fleet/kv';

/** Input that removes a value's expiry. */
const NEVER = 'never';

/**
 * Builds the expiry fields of a write.
 * @param span the typed duration; empty keeps the current expiry
 * @returns nothing if the value never expires; an invalid duration if the input is invalid
 */
export function endOf(
  span: string,
  known: Pick<KvRecord, 'expiresMs'> | null,
): Pick<KvWrite, 'ttlMs' | 'keepTtl'> {
  const text = span.trim();
  if (text === '') return (known?.expiresMs ?? null) === null ? {} : { keepTtl: true };
  return text === NEVER ? {} : { ttlMs: parseDuration(text) ?? 0 };
}

/** @returns the validation error for a duration, if any */
export function errorOfSpan(span: string): string | undefined {
  return endOf(span, null).ttlMs === 0 ? `Expected ${DURATION_FORM}, or ${NEVER}.` : undefined;
}

import { DURATION_FORM, parseDuration } from '@/common/base/duration';
import type { KvRecord, KvWrite } from '@/common/fleet/kv';

/** Input that removes a value's expiry. */
const NEVER = 'never';

/**
 * When a value ends, as a write says it.
 * @param span of the field: empty to leave the end as it is
 * @returns nothing for a value without end; a span that cannot be for what is none
 */
export function endOf(
  span: string,
  known: Pick<KvRecord, 'expiresMs'> | null,
): Pick<KvWrite, 'ttlMs' | 'keepTtl'> {
  const text = span.trim();
  if (text === '') return (known?.expiresMs ?? null) === null ? {} : { keepTtl: true };
  return text === NEVER ? {} : { ttlMs: parseDuration(text) ?? 0 };
}

/** @returns what is wrong with a span */
export function errorOfSpan(span: string): string | undefined {
  return endOf(span, null).ttlMs === 0 ? `Expected ${DURATION_FORM}, or ${NEVER}.` : undefined;
}

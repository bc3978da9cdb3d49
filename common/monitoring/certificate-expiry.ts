import { DAY_MS } from '@/common/base/duration';
import { formatMinute, formatPlural } from '@/common/base/format';
import type { InventoryRow } from '@/common/fleet/inventory';

/**
 * The fields of an inventory row that give a certificate's expiry.
 * @param atMs not finite if the expiry is unknown
 * @param otherwise what is known instead
 */
export function certificateExpiry(
  atMs: number,
  otherwise: string,
): Pick<InventoryRow, 'detail' | 'expiresMs'> {
  const date = new Date(atMs);
  if (Number.isNaN(date.getTime())) return { detail: otherwise || 'Unknown', expiresMs: null };
  return { detail: date.toISOString(), expiresMs: atMs };
}

/** The default warning time of monitors. */
const SOON_MS = 14 * DAY_MS;

export function expiresSoon(atMs: number, nowMs: number): boolean {
  return atMs - nowMs < SOON_MS;
}

/** `In 12 days` or `Expired`, with the date in the local time zone. */
export function expiryText(atMs: number, nowMs: number): string {
  const days = Math.floor((atMs - nowMs) / DAY_MS);
  const left = days === 0 ? 'Within a day' : `In ${formatPlural(days, 'day')}`;
  return `${days < 0 ? 'Expired' : left} (${formatMinute(atMs)})`;
}

import type { Clock } from '@/common/base/clock';
import type { Random } from '@/common/base/random';

/**
 * Identifies an agent run: nine characters of wall-clock time, so that epochs sort by age, and
 * fourteen random ones, so that a host restored from a snapshot does not reuse report IDs.
 */
export function newEpoch(clock: Clock, random: Random): string {
  const time = Math.max(0, clock.wallMs()).toString(36).slice(-9).padStart(9, '0');
  return time + part(random) + part(random);
}

function part(random: Random): string {
  return Math.floor(random.next() * 2 ** 32)
    .toString(36)
    .padStart(7, '0');
}

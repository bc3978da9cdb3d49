import { messageOf } from '@/common/errors';
import type { Log } from '@/common/log';
import type { DamageReport } from './sealed-samples';

/** Pages read the same chunk again and again; a person needs to hear of its damage once. */
export function createDamageLog(log: Log): { report: DamageReport; count(): number } {
  const told = new Set<string>();
  return {
    report({ seriesId, startMs, error }) {
      const chunk = `${seriesId}/${startMs}`;
      if (told.has(chunk)) return;
      told.add(chunk);
      log.error('chunk damaged and left out', { seriesId, startMs, error: messageOf(error) });
    },
    count: () => told.size,
  };
}

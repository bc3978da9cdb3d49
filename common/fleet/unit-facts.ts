import { z } from 'zod';
import { isOneOfUnits } from '@/common/base/pack-service';

const names = z.array(z.string()).catch([]);

/** The facts of the `systemd_units` collector that give the status of units. */
const unitFacts = z.object({
  running_services: names,
  active_services: names,
  ended_services: names,
  declared_services: names,
  failed_units: names,
  crash_looping: names,
  causes: z.record(z.string(), z.string()).catch({}),
});

export interface UnitStatus {
  /** `nginx.service` */
  readonly unit: string;
  readonly status: 'restarting' | 'failed' | 'running' | 'stopped';
  /** Why it failed; otherwise empty. */
  readonly cause: string;
}

/**
 * The reported units of a service: failing ones first, then running ones.
 * @param units as a pack declares them, such as `nginx` or `postgresql@`
 */
export function unitsOfService(facts: unknown, units: readonly string[]): UnitStatus[] {
  const read = unitFacts.safeParse(facts).data;
  if (read === undefined) return [];
  const { active_services: active, declared_services: declared } = read;
  // A unit can be active without a process. Without that list, only its end proves a stop.
  const inactive = active.length === 0 ? [] : declared.filter((unit) => !active.includes(unit));
  const lists = [
    ['restarting', read.crash_looping],
    ['failed', read.failed_units],
    ['running', read.running_services],
    ['stopped', [...read.ended_services, ...inactive]],
  ] as const;
  const found = new Map<string, UnitStatus>();
  for (const [status, listed] of lists) {
    for (const unit of listed.filter((one) => isOneOfUnits(one, units)))
      if (!found.has(unit)) found.set(unit, { unit, status, cause: read.causes[unit] ?? '' });
  }
  return [...found.values()];
}

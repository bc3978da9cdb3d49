import { type ZonePlace, ZoneTree } from '@/common/fleet/zone-tree';
import { between, chance, happens, oneOf, wholeBetween } from './chance';
import type { DatedFault } from './fault';
import { type Schedule, scheduleOf } from './schedule';
import type { SimZones } from './sim-zones';

export interface ZoneSchedule extends Schedule {
  readonly zones: SimZones;
  /** The zone whose key an outsider has; empty for none. */
  readonly stolenKeyOf: string;
}

/** A zone with two subzones, the first of which has its own subzone. */
const PLACES: readonly ZonePlace[] = [
  { name: 'top', parent: null },
  { name: 'left', parent: 'top' },
  { name: 'right', parent: 'top' },
  { name: 'deep', parent: 'left' },
];

const LIMITS = {
  membersMin: 8,
  membersMax: 14,
  faultsMin: 2,
  faultsMax: 10,
  stormMsMin: 20_000,
  stormMsMax: 90_000,
};

/** Single-zone faults, plus member moves and zone partitions. */
export function zoneScheduleOf(seed: number): ZoneSchedule {
  const schedule = scheduleOf(seed, LIMITS);
  const random = chance(seed, 'zones');
  const names = PLACES.map(({ name }) => name);
  const zoneOf = (member: number) => names[member % names.length] ?? '';
  const faults: DatedFault[] = [...schedule.faults];
  const moment = () => between(random, 10_000, schedule.calmFromMs);
  const hasClone = faults.some(({ fault }) => fault.kind === 'clone');
  // Two clones in different zones cannot reach each other.
  if (!hasClone && happens(random, 0.5)) {
    const member = wholeBetween(random, 0, schedule.members - 1);
    faults.push({ atMs: moment(), fault: { kind: 'move', member, zone: oneOf(random, names) } });
  }
  if (happens(random, 0.4)) {
    const cut = wholeBetween(random, 0, names.length - 1);
    const sides = names.map((_, index) => Number(index === cut));
    const atMs = moment();
    const durationMs = between(random, 1_000, schedule.calmFromMs - atMs);
    faults.push({ atMs, fault: { kind: 'partition', sides, durationMs } });
  }
  return {
    ...schedule,
    hasLiar: false,
    faults: faults.sort((one, other) => one.atMs - other.atMs),
    zones: { tree: new ZoneTree(PLACES), isStacked: true, zoneOf },
    stolenKeyOf: happens(random, 0.3) ? oneOf(random, names.slice(1)) : '',
  };
}

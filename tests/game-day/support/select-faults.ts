import { FAULTS, QUICK } from '../faults';
import { INTENT_FAULTS } from '../intent-faults';
import { LEARNED_FAULTS } from '../learned-faults';
import { SERVICE_FAULTS } from '../service-faults';
import type { Fault } from './fault';

/** They have their own fleet, where they share one round. */
const APPLICATION_FAULTS = [...INTENT_FAULTS, ...SERVICE_FAULTS].map((fault) => ({
  ...fault,
  round: 1,
}));
const ALL = [...FAULTS, ...APPLICATION_FAULTS, ...LEARNED_FAULTS];

/**
 * @param text fault IDs, `round-N`, `intent`, `services`, `learned`, `quick` or `routine`, separated by
 * commas; empty for all
 */
export function selectFaults(text: string) {
  const names = text.split(/[\s,]+/).filter(Boolean);
  const ids = new Set(names.flatMap(faultsOf).map(({ id }) => id));
  for (const { id, after } of ALL.toReversed()) if (ids.has(id) && after) ids.add(after);
  const isSelected = ({ id }: Fault): boolean => names.length === 0 || ids.has(id);
  return {
    faults: FAULTS.filter(isSelected),
    applicationFaults: APPLICATION_FAULTS.filter(isSelected),
    learnedFaults: LEARNED_FAULTS.filter(isSelected),
    hasRoutine: names.length === 0 || names.includes('routine'),
  };
}

function faultsOf(name: string): readonly Fault[] {
  if (name === 'routine') return [];
  if (name === 'quick') return QUICK.flatMap(faultsOf);
  if (name === 'intent') return INTENT_FAULTS;
  if (name === 'learned') return LEARNED_FAULTS;
  if (name === 'services') return SERVICE_FAULTS;
  const found = [
    ...FAULTS.filter(({ round }) => name === `round-${round}`),
    ...ALL.filter(({ id }) => name === id),
  ];
  if (found.length > 0) return found;
  throw new Error(
    `Unknown fault "${name}" in OPSBRO_GAME_DAY. Use quick, routine, intent, services, learned, round-N or one of ${ALL.map(({ id }) => id).join(', ')}.`,
  );
}

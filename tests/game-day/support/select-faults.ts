import { FAULTS, QUICK } from '../faults';

/** @param text fault IDs, `round-N`, `quick` or `routine`, separated by commas; empty for all */
export function selectFaults(text: string) {
  const names = text.split(/[\s,]+/).filter(Boolean);
  if (names.length === 0) return { faults: FAULTS, hasRoutine: true };
  const ids = new Set(names.flatMap(idsOf));
  for (const { id, after } of FAULTS.toReversed()) if (ids.has(id) && after) ids.add(after);
  return { faults: FAULTS.filter(({ id }) => ids.has(id)), hasRoutine: names.includes('routine') };
}

function idsOf(name: string): string[] {
  if (name === 'routine') return [];
  if (name === 'quick') return QUICK.flatMap(idsOf);
  const found = FAULTS.filter(({ id, round }) => name === id || name === `round-${round}`);
  if (found.length > 0) return found.map(({ id }) => id);
  throw new Error(
    `Unknown fault "${name}" in OPSBRO_GAME_DAY. Use quick, routine, round-N or one of ${FAULTS.map(({ id }) => id).join(', ')}.`,
  );
}

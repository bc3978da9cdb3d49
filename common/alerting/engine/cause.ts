import type { Condition } from '../alert';

/**
 * Grouping keys, most specific first: a failing dependency (`needs:db.main`), the condition's own
 * causes, then the check. Nodes group by zone and external alerts by name.
 * @param needed the failing role that explains it, or null
 */
export function causesOf(condition: Condition, needed: string | null): readonly string[] {
  const { kind, zone, check, key, causes = [] } = condition;
  if (kind !== 'check') return [`${kind}:${kind === 'node' ? zone : (check ?? key)}`];
  // What is explained must not wake up those who see to the same check elsewhere.
  return needed === null ? [...causes, `check:${check}`] : [`needs:${needed}`];
}

/** As an incident keeps them; names of other monitors may have spaces. */
export function joinCauses(causes: readonly string[]): string {
  return causes.join(' ');
}

export function splitCauses(cause: string): readonly string[] {
  return /^(node|external):/.test(cause) ? [cause] : cause.split(' ');
}

/** After which changes on their nodes things are taken to have gone wrong together. */
export const CHANGE_LABELS = {
  'agent-started': 'their agents had just started',
  'clock-jumped': 'their clocks had just jumped',
  'desired-state-applied': 'their settings had just changed',
} as const;

const CHANGE_STEP_MS = 300_000;

/**
 * Names that a change of a node has in common with others of its kind: always one with those at most
 * five minutes away, and none with those ten minutes away or more.
 */
export function changeCauses(kind: string, atMs: number): readonly string[] {
  const step = Math.floor(atMs / CHANGE_STEP_MS);
  // Spans overlap by half, since changes on either side of the end of one belong together too.
  return [step, step + 1].map((span) => `change:${kind}@${span}`);
}

/** What several checks of one incident may have in common, in words; none for the same check. */
export function sharedText(cause: string): readonly string[] {
  const shared = splitCauses(cause).flatMap((one) => {
    const [, kind, name = ''] = /^(needs|role|change):([^@]+)/.exec(one) ?? [];
    if (kind === 'needs') return [`they depend on ${name}`];
    if (kind === 'role') return [`they belong to ${name}`];
    const words = Object.entries(CHANGE_LABELS).find(([change]) => change === name)?.[1];
    return kind === 'change' && words !== undefined ? [words] : [];
  });
  return [...new Set(shared)];
}

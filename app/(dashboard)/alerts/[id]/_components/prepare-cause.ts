import type {
  DriftedRule,
  IncidentDetail,
  IncidentMember,
  RelatedChange,
} from '@/common/alerting/incident';
import { sourcesMatching } from '@/common/alerting/problem-sources';
import { formatAge } from '@/common/base/format';
import { grouped } from '@/common/base/grouped';
import type { HostChange, HostPart } from '@/common/fleet/host-difference';

/** A deployment or other event, a drifted rule, or the changes of one part that were recorded together. */
export type Cause =
  | { readonly is: 'event'; readonly atMs: number; readonly event: RelatedChange }
  | { readonly is: 'rule'; readonly atMs: number; readonly drift: DriftedRule }
  | { readonly is: 'host'; readonly atMs: number; readonly changes: readonly HostChange[] };

/** These accompany a reboot or an outage, but change nothing. */
const SYMPTOMS: readonly string[] = [
  'agent-started',
  'agent-stopped',
  'host-rebooted',
  'member-died',
];

/** Packs whose name says nothing about what a check measures. */
const GENERAL_PACKS: readonly string[] = ['linux', 'windows', 'system', 'monitors', 'custom'];

/** The words by which a change concerns a problem: `nginx`, `disk`. */
function termsOf({ check, item }: Pick<IncidentMember, 'check' | 'item'>): string[] {
  const words = `${check ?? ''} ${item ?? ''}`.toLowerCase().split(/[^a-z0-9]+/);
  return words
    .filter((word) => word.length > 2 && word !== 'service' && !GENERAL_PACKS.includes(word))
    .map((word) => word.replace(/s$/, ''));
}

/** A problem that joined an alert later has its own cause. */
export function startOf(
  { startMs, subjects }: Pick<IncidentDetail, 'startMs' | 'subjects'>,
  member: Pick<IncidentMember, 'severity' | 'sinceMs'> | undefined,
): number {
  const hasJoined = subjects > 1 && member !== undefined && member.severity !== 'ok';
  return hasJoined ? Math.max(startMs, member.sinceMs) : startMs;
}

/**
 * Splits what happened into the changes before the start and everything else. Changes that name the
 * problem's service or resource come first, and otherwise the newest.
 */
export function causesOf(
  events: readonly RelatedChange[],
  changes: readonly HostChange[],
  problem: Pick<IncidentMember, 'check' | 'item'> & { readonly startMs: number },
  driftedRules: readonly DriftedRule[] = [],
): { readonly likely: readonly Cause[]; readonly others: readonly RelatedChange[] } {
  const terms = termsOf(problem);
  const names = (text: string): boolean => terms.some((term) => text.toLowerCase().includes(term));
  const before = events.filter(
    ({ kind, atMs }) => atMs <= problem.startMs && !SYMPTOMS.includes(kind),
  );
  const [pack = ''] = problem.check?.split('.') ?? [];
  // A parameter only affects its own pack.
  const own = changes
    .filter(({ part, key }) => part !== 'parameters' || (key.startsWith(`${pack}.`) && names(key)))
    .sort((one, other) => Number(names(other.key)) - Number(names(one.key)));
  const likely: Cause[] = [
    ...before.map((event): Cause => ({ is: 'event', atMs: event.atMs, event })),
    ...driftedRules.map((drift): Cause => ({ is: 'rule', atMs: drift.atMs, drift })),
    ...[...grouped(own, ({ atMs }) => atMs)].map(
      ([atMs, some]): Cause => ({ is: 'host', atMs, changes: some }),
    ),
  ];
  // A monitor's creation names it too, but is older than what broke its target.
  const isNamed = (cause: Cause): number =>
    Number(!sourcesMatching(problem.check ?? '').includes('monitor') && names(textOf(cause)));
  return {
    likely: likely.sort((one, other) => isNamed(other) - isNamed(one) || other.atMs - one.atMs),
    others: events.filter((event) => !before.includes(event)).toReversed(),
  };
}

function textOf(cause: Cause): string {
  if (cause.is === 'rule') return `${cause.drift.rules} ${cause.drift.rule} ${cause.drift.text}`;
  return cause.is === 'event' ? cause.event.text : (cause.changes[0]?.key ?? '');
}

/** Offset from the start: `4 min before`, `12 s after`. */
export function distanceText(distanceMs: number): string {
  if (Math.abs(distanceMs) < 1_000) return 'at the same time';
  return `${formatAge(Math.abs(distanceMs))} ${distanceMs < 0 ? 'before' : 'after'}`;
}

const NOUNS = { node: '', parameters: 'parameter', files: 'file', packages: 'package' } as const;

/** `package nginx`, `kernel` */
export function subjectText({ part, key }: { part: HostPart; key: string }): string {
  return `${NOUNS[part]} ${key}`.trim();
}

/** `1.22 → 1.24`, `installed 1.24`, `modified` */
export function changeText({ part, from, to }: HostChange): string {
  if (to === null) return 'removed';
  if (part === 'files') return from === null ? 'added' : 'modified';
  if (from !== null) return `${from} → ${to}`;
  return part === 'packages' ? `installed ${to}` : `set to ${to}`;
}

/** `1.24 here, 1.22 on the peers` */
export function differenceText(
  part: HostPart,
  value: string | null,
  peerValue: string | null,
): string {
  if (peerValue === null)
    return part === 'files' ? 'only here' : `${value} here, absent on the peers`;
  if (part === 'files') return value === null ? 'missing here' : 'content differs';
  return `${value ?? 'absent'} here, ${peerValue} on the peers`;
}

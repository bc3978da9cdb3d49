import type { RelatedChange } from '@/common/alerting/incident';
import { formatAge } from '@/common/base/format';
import type { HostChange, HostPart } from '@/common/fleet/host-difference';

/** A deployment or other event, or the changes of one part that were recorded together. */
export type Cause =
  | { readonly is: 'event'; readonly atMs: number; readonly event: RelatedChange }
  | { readonly is: 'host'; readonly atMs: number; readonly changes: readonly HostChange[] };

/** These accompany a reboot or an outage, but change nothing. */
const SYMPTOMS: readonly string[] = ['agent-started', 'agent-stopped', 'member-died'];

/** Splits what happened into changes before the start, newest first, and everything else. */
export function causesOf(
  events: readonly RelatedChange[],
  changes: readonly HostChange[],
  startMs: number,
): { readonly likely: readonly Cause[]; readonly others: readonly RelatedChange[] } {
  const before = events.filter(({ kind, atMs }) => atMs <= startMs && !SYMPTOMS.includes(kind));
  // A deployment's own diff shows its parameters.
  const isDeployed = before.some(({ revision }) => revision !== undefined);
  const own = changes.filter(({ part }) => part !== 'parameters' || !isDeployed);
  const times = [...new Set(own.map(({ atMs }) => atMs))];
  const likely: Cause[] = [
    ...before.map((event): Cause => ({ is: 'event', atMs: event.atMs, event })),
    ...times.map(
      (atMs): Cause => ({ is: 'host', atMs, changes: own.filter((one) => one.atMs === atMs) }),
    ),
  ];
  return {
    likely: likely.sort((one, other) => other.atMs - one.atMs),
    others: events.filter((event) => !before.includes(event)).toReversed(),
  };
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

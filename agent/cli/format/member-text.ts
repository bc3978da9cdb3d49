import { formatDuration } from '@/common/base/duration';
import type { MemberState, MemberView, SuspicionReport } from '@/common/fleet/member';
import type { Output, Paint } from '../output';
import { timestampText } from './timestamp-text';

/**
 * A symbol and label for each state, so that colour is never the only indicator. Most urgent first.
 */
const MARKS: Record<MemberState, { readonly shape: string; readonly paint: Paint }> = {
  dead: { shape: '▲', paint: 'red' },
  suspect: { shape: '◆', paint: 'yellow' },
  alive: { shape: '●', paint: 'green' },
  left: { shape: '○', paint: 'dim' },
};

const ORDER = Object.keys(MARKS);

export function memberStateText(state: MemberState, out: Output): string {
  const { shape, paint } = MARKS[state];
  return out.paint(paint, `${shape} ${state}`);
}

/** `▲ 1 dead  ● 24 alive`, omitting zero counts. */
export function memberCountsText(
  counts: Readonly<Record<MemberState, number>>,
  out: Output,
): string {
  const parts = Object.entries(MARKS).flatMap(([state, { shape, paint }]) => {
    const count = counts[state as MemberState];
    return count === 0 ? [] : [out.paint(paint, `${shape} ${count} ${state}`)];
  });
  return parts.length === 0 ? 'no members' : parts.join('  ');
}

/** Sorts by zone, then urgency, then name. */
export function byZoneAndUrgency(
  { metadata: left, ...one }: MemberView,
  other: MemberView,
): number {
  const right = other.metadata;
  return (
    left.zone.localeCompare(right.zone) ||
    ORDER.indexOf(one.state) - ORDER.indexOf(other.state) ||
    left.name.localeCompare(right.name, 'en', { numeric: true }) ||
    left.id.localeCompare(right.id)
  );
}

/** A member's display name, or an ID prefix for an unknown member. */
export type NameOf = (id: string) => string;

export function namesOf(members: readonly MemberView[]): NameOf {
  const names = new Map(members.map(({ metadata }) => [metadata.id, metadata.name]));
  return (id) => names.get(id) ?? `${id.slice(0, 8)}…`;
}

const NAMED_MAX = 3;

/** `web-1, web-3 could not reach it, probed via db-1`; empty without suspicions. */
export function evidenceText(
  { accusations, state }: Pick<MemberView, 'accusations'> & { readonly state?: MemberState },
  nameOf: NameOf,
): string {
  // A graceful leave needs no evidence.
  if (accusations.length === 0 || state === 'left') return '';
  const reporters = unique(accusations.map(({ accuser }) => nameOf(accuser)));
  const isRefused = accusations.some(({ failure }) => failure === 'refused');
  const isInferred = accusations.every(({ failure }) => failure === 'judged');
  const reached = isRefused ? 'got connection refused' : 'could not reach it';
  const what = isInferred ? 'reported it for its zone' : reached;
  const asked = unique(accusations.flatMap((each) => each.helpers.map(nameOf)));
  const helpers = asked.filter((name) => !reporters.includes(name));
  const suspected = `${someOf(reporters)} ${what}`;
  return helpers.length === 0 ? suspected : `${suspected}, probed via ${someOf(helpers)}`;
}

const FAILURES: Record<SuspicionReport['failure'], string> = {
  'no-answer': 'no response',
  refused: 'connection refused',
  told: 'reported by a peer',
  judged: 'reported it for its zone',
};

/** `2026-01-01 12:00:00  web-1: no response, probed via db-1 and db-2` */
export function suspicionText(
  { atMs, accuser, failure, helpers }: SuspicionReport,
  nameOf: NameOf,
) {
  const asked = helpers.length === 0 ? '' : `, probed via ${helpers.map(nameOf).join(' and ')}`;
  return `${timestampText(atMs)}  ${nameOf(accuser)}: ${FAILURES[failure]}${asked}`;
}

export function sinceText(sinceMs: number, nowMs: number): string {
  return formatDuration(Math.max(0, nowMs - sinceMs));
}

export function roundTripText(roundTripMs: number | null): string {
  return roundTripMs === null ? '' : formatDuration(roundTripMs);
}

function someOf(names: readonly string[]): string {
  const rest = names.length - NAMED_MAX;
  if (rest <= 1) return names.join(', ');
  return `${names.slice(0, NAMED_MAX).join(', ')} and ${rest} others`;
}

function unique(names: readonly string[]): string[] {
  return [...new Set(names)].sort((one, other) =>
    one.localeCompare(other, 'en', { numeric: true }),
  );
}

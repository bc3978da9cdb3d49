import type { CheckState } from '@/common/base/check-state';
import { formatMinute, formatSeconds } from '@/common/base/format';
import { type IncidentNote, isResolved } from './incident-note';

export const FEED_PATH = '/status/feed.atom';
export const BADGE_PATH = '/status/badge.svg';

export type PublicState = CheckState | 'maintenance';

export interface PublicNote extends Omit<IncidentNote, 'components'> {
  /** The public names of the affected services. */
  readonly labels: readonly string[];
}

export interface PublicMaintenance extends PublicPeriod {
  /** When the window first appeared on the page. */
  readonly announcedMs: number;
}

export interface PublicPeriod {
  readonly label: string;
  readonly startMs: number;
  /** Null while an outage lasts. */
  readonly endMs: number | null;
}

export interface PublicOutage extends PublicPeriod {
  /** It ended because the monitor was paused, so no recovery was observed. */
  readonly isPaused: boolean;
}

export interface PublicComponent {
  readonly label: string;
  readonly state: PublicState;
  /** Over 90 days, excluding maintenance; null without data. */
  readonly uptimePercent: number | null;
  /** The worst state of each of the last 90 UTC days; null without data. */
  readonly days: readonly (CheckState | null)[];
  /** How many of the first `days` ended before monitoring began. */
  readonly daysBeforeStart: number;
}

/** Everything that the status page publishes. It has no targets, node names or outputs. */
export interface PublicStatus {
  readonly title: string;
  readonly atMs: number;
  readonly components: readonly PublicComponent[];
  readonly state: PublicState;
  /** Open incident notes, and those resolved in the last 14 days. */
  readonly notes: readonly PublicNote[];
  /** Outages of the last 14 days, newest first. */
  readonly incidents: readonly PublicOutage[];
  /** Current maintenance, and that of the next 14 days. */
  readonly maintenance: readonly PublicMaintenance[];
}

export const STATE_LABELS: Readonly<Record<PublicState, string>> = {
  ok: 'Operational',
  warning: 'Degraded',
  critical: 'Outage',
  maintenance: 'Maintenance',
  unknown: 'No data',
  stale: 'No data',
  pending: 'No data',
};

const WORST_FIRST = [
  'critical',
  'warning',
  'maintenance',
  'unknown',
  'stale',
  'pending',
  'ok',
] as const;

/** An open incident can make the measured state worse, never better. */
export function worstState(
  states: readonly PublicState[],
  notes: readonly IncidentNote[] = [],
): PublicState {
  const impacts = notes.filter((note) => !isResolved(note)).map(({ impact }) => impact);
  const all = new Set(states);
  if (impacts.includes('outage')) all.add('critical');
  if (impacts.includes('degraded')) all.add('warning');
  return WORST_FIRST.find((state) => all.has(state)) ?? 'pending';
}

/** `2026-01-04 02:00 UTC, for 2 h` */
export function periodText({ startMs, endMs }: PublicPeriod): string {
  const length = endMs === null ? 'ongoing' : `for ${formatSeconds((endMs - startMs) / 1_000)}`;
  return `${formatMinute(startMs, 'UTC')}, ${length}`;
}

/** As `periodText`, in whole minutes. */
export function maintenanceText({ startMs, endMs, label }: PublicPeriod): string {
  const lengthMs =
    endMs === null ? null : Math.max(1, Math.round((endMs - startMs) / 60_000)) * 60_000;
  return periodText({ label, startMs, endMs: lengthMs && startMs + lengthMs });
}

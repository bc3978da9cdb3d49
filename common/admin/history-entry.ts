import { z } from 'zod';
import type { Severity } from '@/common/alerting/alert';
import { machineText } from '@/common/base/machine-text';
import { type TimelineEntry, timelineFilter } from '@/common/fleet/timeline';

const historyFilter = timelineFilter.omit({ exceptKinds: true }).extend({
  /** Its status changes and alerts, and the revisions that edited it or its thresholds. */
  check: machineText(200, 1).optional(),
  /** Its checks, alerts, rules and revisions, and the outages and changes of its nodes. */
  service: machineText(200, 1).optional(),
  /** Case-insensitive search in the text, the author and the node's name. */
  query: machineText(128, 1).optional(),
});

export type HistoryFilter = z.infer<typeof historyFilter>;

export const historyQuery = historyFilter.extend({
  /** Pagination cursor: `next` from the previous page. */
  before: z
    .string()
    .regex(/^\d{1,18}$/)
    .optional(),
  limit: z.number().int().min(1).max(100).default(30),
});

export type HistoryQuery = z.infer<typeof historyQuery>;

export interface HistoryIncident {
  readonly id: string;
  readonly title: string;
  /** The highest severity reached. */
  readonly worst: Severity;
  readonly openedMs: number;
  /** Null while it is open. */
  readonly closedMs: number | null;
  /** Some of its subjects are no longer monitored, so they did not recover. */
  readonly isGone: boolean;
  readonly isNotified: boolean;
}

export interface HistoryRevision {
  readonly scope: string;
  readonly number: number;
  /** The revision before it; 0 for none. */
  readonly former: number;
  readonly author: string;
  readonly reason: string;
}

/** An alert, a deployment, or one event with those like it that happened at the same time. */
export interface HistoryEntry {
  /** A later page may have older events with the same key. */
  readonly key: string;
  /** Newest first; at least one. */
  readonly events: readonly TimelineEntry[];
  readonly incident: HistoryIncident | null;
  readonly revision: HistoryRevision | null;
}

export const LANE_ROWS = ['alerts', 'deployments', 'hosts', 'other'] as const;
export type LaneRow = (typeof LANE_ROWS)[number];

export const LANE_STEPS = 48;

/** The number of events in each of `LANE_STEPS` equal parts of a period. */
export interface HistoryLane {
  readonly fromMs: number;
  readonly toMs: number;
  /** Parts without events are omitted. `step` counts from 0. */
  readonly cells: readonly {
    readonly row: LaneRow;
    readonly step: number;
    readonly count: number;
  }[];
}

export interface HistoryPage {
  /** By their newest event, newest first. */
  readonly entries: readonly HistoryEntry[];
  /** Null on the last page. */
  readonly next: string | null;
  /** Only on the first page, if it has entries. */
  readonly lane: HistoryLane | null;
}

/** Joins the entries of consecutive pages. */
export function mergeEntries(pages: readonly HistoryPage[]): HistoryEntry[] {
  const merged = new Map<string, HistoryEntry>();
  for (const entry of pages.flatMap(({ entries }) => entries)) {
    const newer = merged.get(entry.key)?.events ?? [];
    const older = entry.events.filter(({ id }) => newer.every((event) => event.id !== id));
    merged.set(entry.key, { ...entry, events: [...newer, ...older] });
  }
  return [...merged.values()];
}

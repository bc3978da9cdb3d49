import { z } from 'zod';
import type { Cell } from '@/common/base/csv';
import { formatDuration } from '@/common/base/duration';
import { formatExact, NOT_KNOWN } from '@/common/base/format';
import { wallTimeOf } from '@/common/base/zoned-time';
import { percentText, type TimeSpent } from './availability';

export const REPORT_KINDS = ['monitor', 'role', 'node'] as const;
/** The months that the retained history covers, including the current one. */
export const REPORT_MONTHS = 13;

export const availabilityQuery = z.strictObject({
  month: z
    .string()
    .regex(
      /^(?:2\d{3}-(?:0[1-9]|1[0-2])|current|previous)$/,
      'expected a month such as 2026-03, current or previous',
    )
    .default('current'),
  timeZone: z.string().trim().min(1).max(64).default('UTC'),
  kind: z.enum(REPORT_KINDS).optional(),
  search: z.string().trim().max(200).default('').describe('Text in the name or ID.'),
});

export type AvailabilityQuery = z.output<typeof availabilityQuery>;

export interface AvailabilityRow extends TimeSpent {
  readonly kind: (typeof REPORT_KINDS)[number];
  readonly id: string;
  readonly name: string;
  readonly outages: number;
  /** Null without data. */
  readonly availabilityPercent: number | null;
  /** The share of the time outside maintenance that has data; null if it was all maintenance. */
  readonly coveragePercent: number | null;
  /** When it was created, if that was during the month. Earlier time is not counted. */
  readonly sinceMs?: number;
}

export interface AvailabilityReport {
  /** Such as `2026-03`. */
  readonly month: string;
  readonly timeZone: string;
  readonly startMs: number;
  /** Exclusive. For the current month, the time of the request. */
  readonly endMs: number;
  readonly isMonthOver: boolean;
  /** Why the report is incomplete; empty if it is complete. */
  readonly warnings: readonly string[];
  /** How an ambiguous time zone was read; absent for other zones. */
  readonly timeZoneWarning?: string;
  /** How availability is calculated. */
  readonly rule: readonly string[];
  /** By kind, lowest availability first. */
  readonly rows: readonly AvailabilityRow[];
}

/** The calendar month that is `count` months before the given time, such as `2026-03`. */
export function monthBefore(atMs: number, timeZone: string, count: number): string {
  const wall = new Date(wallTimeOf(atMs, timeZone));
  return new Date(Date.UTC(wall.getUTCFullYear(), wall.getUTCMonth() - count))
    .toISOString()
    .slice(0, 7);
}

export function reportPeriodText({ startMs, endMs, timeZone }: AvailabilityReport): string {
  const [start, end] = [startMs, endMs].map((atMs) => formatExact(atMs, timeZone).slice(0, 16));
  return `${start} to ${end}, ${timeZone}`;
}

const durationText = (ms: number): string => (ms === 0 ? '0' : formatDuration(ms));

/** The figures of a row, for the page and the CLI. */
export const REPORT_COLUMNS: Readonly<Record<string, (row: AvailabilityRow) => string>> = {
  Availability: (row) =>
    row.availabilityPercent === null ? 'No data' : percentText(row.availabilityPercent),
  Downtime: (row) => (row.availabilityPercent === null ? NOT_KNOWN : durationText(row.downMs)),
  Outages: (row) => (row.availabilityPercent === null ? NOT_KNOWN : String(row.outages)),
  Maintenance: (row) => durationText(row.maintenanceMs),
  'Missing data': (row) => durationText(row.unknownMs),
  Coverage: (row) => (row.coveragePercent === null ? NOT_KNOWN : percentText(row.coveragePercent)),
};

/** A header and a line per row. Percentages are rounded down to three decimals. */
export function reportCsvRows({
  month,
  timeZone,
  isMonthOver,
  rows,
}: AvailabilityReport): Cell[][] {
  const percent = (value: number | null): Cell =>
    value === null ? null : Math.floor(value * 1_000) / 1_000;
  const columns: Readonly<Record<string, (row: AvailabilityRow) => Cell>> = {
    month: () => month,
    time_zone: () => timeZone,
    kind: (row) => row.kind,
    id: (row) => row.id,
    name: (row) => row.name,
    availability_percent: (row) => percent(row.availabilityPercent),
    coverage_percent: (row) => percent(row.coveragePercent),
    outages: (row) => row.outages,
    up_seconds: (row) => row.upMs / 1_000,
    down_seconds: (row) => row.downMs / 1_000,
    maintenance_seconds: (row) => row.maintenanceMs / 1_000,
    missing_seconds: (row) => row.unknownMs / 1_000,
    complete: (row) => String(isMonthOver && row.unknownMs === 0),
  };
  return [
    Object.keys(columns),
    ...rows.map((row) => Object.values(columns).map((cell) => cell(row))),
  ];
}

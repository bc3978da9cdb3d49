import { z } from 'zod';
import { messageOf } from '@/common/base/errors';
import type { Host } from '../host';
import { steadyMs } from '../steady-time';

const finding = z.object({
  name: z.string(),
  text: z.string(),
  percent: z.number().exactOptional(),
});

const scannedDatabase = z.object({
  atMs: z.number(),
  /** Of the last two scans. A single slow one may be a load spike. */
  durationsMs: z.array(z.number()),
  findings: z.array(finding),
  /** Why the last scan was incomplete; otherwise empty. */
  gap: z.string(),
  /** The gap is a failure, rather than a lock or a permission that was never granted. */
  isLost: z.boolean(),
  wasRead: z.boolean(),
});

/** By database. */
export const databaseScan = z.record(z.string(), scannedDatabase);
export type DatabaseScan = z.output<typeof databaseScan>;
export type Finding = z.output<typeof finding>;

/** A check item: a finding, or what could not be read. */
export type ScanItem = Finding & {
  is_list?: true;
  pending_reason?: string;
  /** Only for a logged error: whether it has stopped recurring. */
  silent?: boolean;
};

export interface DatabaseReading {
  readonly findings: readonly Finding[];
  /** How many objects were read. */
  readonly count: number;
  readonly gap?: { readonly kind: 'busy' | 'denied' | 'failed'; readonly text: string };
}

const BUDGET_MS = 2_000;
const SLOW_MS = 4_000;
/** Each second that a scan lasts beyond `SLOW_MS` delays the next one by this many. */
const BACKOFF = 60;
const FINDINGS_MAX = 100;

/** Scans databases in turn within a time budget. What cannot be read keeps its findings. */
export async function scanDatabases(
  host: Host,
  names: readonly string[],
  before: DatabaseScan,
  read: (database: string) => Promise<DatabaseReading>,
): Promise<DatabaseScan> {
  const stored = new Map(Object.entries(before));
  const fresh = {
    atMs: 0,
    durationsMs: [0],
    findings: [],
    gap: 'not scanned yet',
    isLost: false,
    wasRead: false,
  };
  const scan = new Map(names.map((name) => [name, stored.get(name) ?? fresh]));
  const endMs = host.nowMs() + BUDGET_MS;
  for (const [name, known] of [...scan].sort(([, a], [, b]) => a.atMs - b.atMs)) {
    const begunMs = host.nowMs();
    if (begunMs > endMs) break;
    const pauseMs = (Math.min(...known.durationsMs) - SLOW_MS) * BACKOFF;
    if (Math.abs(steadyMs(host) - known.atMs) < pauseMs) continue;
    const reading = await read(name).catch((error: unknown) => unread('failed', messageOf(error)));
    const durationMs = reading.gap?.kind === 'busy' ? 0 : host.nowMs() - begunMs;
    const durationsMs = [durationMs, ...known.durationsMs].slice(0, 2);
    scan.set(name, withReading({ ...known, atMs: steadyMs(host), durationsMs }, reading));
  }
  return Object.fromEntries(scan);
}

export function unread(kind: 'busy' | 'denied' | 'failed', text: string): DatabaseReading {
  return { findings: [], count: 0, gap: { kind, text: text.slice(0, 300) } };
}

function withReading(
  known: DatabaseScan[string],
  { findings, count, gap }: DatabaseReading,
): DatabaseScan[string] {
  const isUnread = gap !== undefined && count === 0;
  return {
    ...known,
    findings: isUnread ? known.findings : worstOf(findings),
    gap: gap?.text ?? '',
    // A single failure may be a restart, or a database that was just dropped.
    isLost: isUnread && gap.kind !== 'busy' && known.wasRead && known.gap !== '',
    wasRead: known.wasRead || count > 0,
  };
}

export function worstOf(findings: readonly Finding[]): Finding[] {
  return findings
    .toSorted((a, b) => (b.percent ?? 100) - (a.percent ?? 100))
    .slice(0, FINDINGS_MAX);
}

export function gapItem(name: string, text: string, isLost = false): ScanItem {
  return { name, text, ...(isLost ? { is_list: true } : { pending_reason: text }) };
}

export function gapsOf(scan: DatabaseScan): ScanItem[] {
  return Object.entries(scan)
    .filter(([, { gap }]) => gap !== '')
    .sort(([, a], [, b]) => Number(b.isLost) - Number(a.isLost))
    .slice(0, FINDINGS_MAX)
    .map(([name, { gap, isLost }]) => gapItem(name, `database ${name}: ${gap}`, isLost));
}

/** The used share of a range of IDs, rounded down, so that the fact rarely changes. */
export function usedPercent(last: number, first: number, limit: number): number {
  if (limit === first) return 100;
  return Math.max(0, Math.min(100, Math.floor(100 * ((last - first) / (limit - first)))));
}

export function usageText(percent: number, limit: string | number | bigint): string {
  return `${percent === 100 ? 'has reached' : `is at ${percent} % of`} its limit of ${limit}`;
}

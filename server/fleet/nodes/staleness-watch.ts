import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import { RETURN_MS_MAX, STALE_AFTER_MS } from '@/common/fleet/node';
import type { Database } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import type { Bus } from '@/server/platform/live/bus';
import type { NewEntry, TimelineStore } from '@/server/platform/timeline/timeline-store';
import { lastSeenMs, recordStatuses, recordUnwatched } from './node-event-store';
import { hasStatusChanges, markReturned, markStale, resetFutureDates } from './staleness-store';

export interface StalenessWatchDeps {
  readonly database: Database;
  readonly entries: TimelineStore;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
  /** Only the claim holder checks. */
  readonly claim: Claim;
}

const ROUND_MS = 5_000;
/** After a longer gap between rounds, reports may have been missed too. */
const STALL_MS = 3 * ROUND_MS;

/**
 * Publishes timeline entries and UI updates when a node becomes stale or recovers, and records
 * status for availability. It waits 90 seconds after a start, a hang, or a database outage or full
 * disk, because agents could not report and reconnect gradually.
 */
export function startStalenessWatch(deps: StalenessWatchDeps): Job {
  const { clock, log } = deps;
  // Read before new reports arrive.
  let absence: Promise<number | undefined> = absenceBefore(deps);
  /** When the server began receiving reports. */
  let listeningMs = clock.nowMs();
  let lookedMs = listeningMs;

  async function look(): Promise<void> {
    const { state, full } = deps.database.health();
    // Reports are being rejected, so nodes must not be marked stale.
    if (state !== 'open' || full) return;
    const nowMs = clock.nowMs();
    const missedMs = nowMs - lookedMs;
    if (missedMs > STALL_MS) {
      listeningMs = nowMs;
      const sinceMs = missedMs > STALE_AFTER_MS ? clock.wallMs() - missedMs : undefined;
      absence = absence.then((beforeMs) => beforeMs ?? sinceMs);
    }
    if (!deps.claim.isHeld) {
      // The claim holder has been running and knows about any earlier outage.
      absence = Promise.resolve(undefined);
    } else if (nowMs - listeningMs >= RETURN_MS_MAX) {
      await update(deps, await absence);
      absence = Promise.resolve(undefined);
    }
    // Use the round's start, because anything that delayed it also delayed reports.
    lookedMs = nowMs;
  }

  const onError = (reason: string) => log.warn('failed to record stale nodes', { reason });
  return new Job({ clock, pauseMs: ROUND_MS, run: look, onError }).start();
}

/** The start of the preceding server outage, if it was long enough to matter. */
async function absenceBefore({ database, clock, log }: StalenessWatchDeps) {
  const nowMs = clock.wallMs();
  try {
    const seenMs = (await lastSeenMs(database)) ?? nowMs;
    return nowMs - seenMs > STALE_AFTER_MS ? seenMs : undefined;
  } catch (error) {
    log.warn('failed to determine server downtime', { reason: messageOf(error) });
    return undefined;
  }
}

/** Most rounds find nothing, and one read is cheaper than two empty transactions. */
async function update(deps: StalenessWatchDeps, unwatchedMs: number | undefined): Promise<void> {
  const before = new Date(deps.clock.wallMs() - STALE_AFTER_MS);
  if (unwatchedMs === undefined && !(await hasStatusChanges(deps.database, before))) return;
  await publishChanges(deps);
  await record(deps, unwatchedMs);
}

async function record(
  { database, clock, claim }: StalenessWatchDeps,
  unwatchedMs: number | undefined,
): Promise<void> {
  const now = new Date(clock.wallMs());
  await database.transaction(async (sql) => {
    await claim.assertHeld(sql);
    if (unwatchedMs !== undefined) await recordUnwatched(sql, unwatchedMs);
    await recordStatuses(sql, new Date(now.getTime() - STALE_AFTER_MS), now);
  });
}

async function publishChanges({
  database,
  entries,
  bus,
  clock,
  claim,
}: StalenessWatchDeps): Promise<void> {
  const now = new Date(clock.wallMs());
  const before = new Date(now.getTime() - STALE_AFTER_MS);
  const timeline = await database.transaction(async (sql) => {
    await claim.assertHeld(sql);
    await resetFutureDates(sql, before, now);
    const silent = (await markStale(sql, before, now)).map(
      ({ id, lastReportMs }): NewEntry => ({
        ...about(id, now),
        kind: 'node-silent',
        text: `has not reported for ${seconds(now.getTime() - lastReportMs)}`,
      }),
    );
    const returned = (await markReturned(sql, before, now)).map(
      ({ id, silentMs }): NewEntry => ({
        ...about(id, now),
        kind: 'node-returned',
        text: `resumed reporting after ${seconds(silentMs + STALE_AFTER_MS)}`,
      }),
    );
    return entries.add(sql, [...silent, ...returned]);
  });
  for (const entry of timeline) {
    bus.publish({ kind: 'timeline', entry });
    if (entry.nodeId !== null) bus.publish({ kind: 'node', nodeId: entry.nodeId });
  }
}

function about(nodeId: string, now: Date) {
  return { nodeId, atMs: now.getTime(), actor: 'server' };
}

function seconds(durationMs: number): string {
  const whole = Math.round(durationMs / 1_000);
  return whole < 120 ? `${whole} s` : `${Math.round(whole / 60)} min`;
}

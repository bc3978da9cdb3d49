import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { Incident } from '@/common/alerting/engine/incident';
import { mergeSaved, unsettledIfOwed } from '@/common/alerting/engine/merge-saved';
import { type NotifiedIncident, withUnconfirmed } from '@/common/alerting/engine/notified';
import type { Clock } from '@/common/base/clock';
import type { Database, Sql } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import type { Bus } from '@/server/platform/live/bus';
import { listChannels } from '../channels/channel-store';
import { addAgentDelivery, isOvertaken } from '../channels/delivery-store';
import { addEvents } from '../incidents/event-store';
import { IncidentRecord } from '../incidents/incident-record';
import {
  readSavedAlerts,
  replaceMembers,
  writeIncidents,
  writeNotified,
} from '../incidents/incident-store';
import { endSilencesOf } from '../silences/silence-store';
import { deleteFallbackLogs, type FallbackLog, findFallbackLogs } from './fallback-log-store';
import { trustedEntries } from './trusted-entries';

export interface MergeFallbackLogDeps {
  readonly database: Database;
  readonly bus: Bus;
  readonly clock: Clock;
  /** Only the claim holder writes. */
  readonly claim: Claim;
}

/**
 * Merges agents' fallback notifications before an engine starts, so that nothing is sent twice and
 * no recovery is lost.
 */
export async function mergeFallbackLog({
  database,
  bus,
  clock,
  claim,
}: MergeFallbackLogDeps): Promise<void> {
  for (const fallbackLog of await findFallbackLogs(database)) {
    const changed = await database.transaction(async (sql) => {
      await claim.assertHeld(sql);
      await deleteFallbackLogs(sql, fallbackLog);
      return join(sql, fallbackLog, clock.wallMs());
    });
    for (const { id } of changed) bus.publish({ kind: 'alerts', what: 'incident', id });
  }
}

async function join(
  sql: Sql,
  fallbackLog: FallbackLog,
  nowMs: number,
): Promise<readonly Incident[]> {
  const ids = fallbackLog.told.incidents.map(({ id }) => id);
  const saved = await readSavedAlerts(sql, ids);
  const merged = mergeSaved(saved, trustedEntries(fallbackLog, saved, nowMs));
  const joined = await withLateMessages(sql, saved, merged);
  const incidents = await writeChanges(sql, saved, joined, fallbackLog.nodeName);
  const { nodeIds, told: notifications } = fallbackLog;
  await endSilencesOf(sql, notifications.endedSilenceIds, { nodeIds: [...nodeIds], nowMs });
  return incidents;
}

/**
 * A message that was queued when the server stopped arrives after those that an agent sent
 * meanwhile. What they opened or ended is then unconfirmed, so that the engine sends it again.
 */
async function withLateMessages(
  sql: Sql,
  saved: SavedAlerts,
  merged: SavedAlerts,
): Promise<SavedAlerts> {
  const known = new Map(saved.told.map((one) => [notificationKey(one), one]));
  const notified: NotifiedIncident[] = [];
  for (const one of merged.told) {
    const queued = known.get(notificationKey(one));
    const isLate = queued && queued.lastMs < one.lastMs && (await isOvertaken(sql, one));
    notified.push(isLate ? withUnconfirmed(one, queued) : one);
  }
  return { ...merged, told: notified, incidents: unsettledIfOwed(merged.incidents, notified) };
}

/**
 * The stored state with the logs that are not merged yet. An agent discards its log once it is
 * uploaded, which may be long before alerting starts or resumes.
 */
export async function withFallbackLogs(
  sql: Sql,
  read: (settledIds: readonly string[]) => Promise<SavedAlerts>,
  nowMs: number,
): Promise<SavedAlerts> {
  // Read first, so that a log that is merged meanwhile is found in the stored state.
  const logs = await findFallbackLogs(sql);
  const saved = await read(logs.flatMap(({ told }) => told.incidents.map(({ id }) => id)));
  return logs.reduce((all, one) => mergeSaved(all, trustedEntries(one, all, nowMs)), saved);
}

/** Stores what this server sent from memory. */
export async function mergeOwnLog(sql: Sql, sent: SavedAlerts, serverName: string): Promise<void> {
  const saved = await readSavedAlerts(
    sql,
    sent.incidents.map(({ id }) => id),
  );
  const channelIds = new Set(saved.channels.map(({ channelId }) => channelId));
  const told = sent.told.filter(({ channelId }) => channelIds.has(channelId));
  await writeChanges(sql, saved, mergeSaved(saved, { ...sent, told, channels: [] }), serverName);
}

async function writeChanges(
  sql: Sql,
  saved: SavedAlerts,
  joined: SavedAlerts,
  sender: string,
): Promise<readonly Incident[]> {
  const incidents = changedOf(saved.incidents, joined.incidents, ({ id }) => id);
  const notified = changedOf(saved.told, joined.told, notificationKey);
  const channels = changedOf(saved.channels, joined.channels, ({ channelId }) => channelId);
  const rows = new IncidentRecord([]).changes(incidents, new Map());
  await replaceMembers(sql, incidents, rows.members);
  await writeIncidents(sql, rows.incidents);
  await writeNotified(sql, { told: notified, channels });
  await recordSent(sql, sender, saved, joined);
  return incidents;
}

function notificationKey({ incidentId, channelId }: NotifiedIncident): string {
  return `${incidentId} ${channelId}`;
}

function changedOf<Item>(
  before: readonly Item[],
  after: readonly Item[],
  keyOf: (item: Item) => string,
): readonly Item[] {
  const known = new Map(before.map((item) => [keyOf(item), JSON.stringify(item)]));
  return after.filter((item) => known.get(keyOf(item)) !== JSON.stringify(item));
}

/** Records what the agent sent. Its log also repeats what the server had only queued. */
async function recordSent(
  sql: Sql,
  nodeName: string,
  saved: SavedAlerts,
  joined: SavedAlerts,
): Promise<void> {
  const names = new Map((await listChannels(sql)).map(({ id, name }) => [id, name]));
  const titles = new Map(joined.incidents.map(({ id, title }) => [id, title]));
  const knownMs = new Map(saved.told.map((one) => [notificationKey(one), one.lastMs]));
  for (const notified of joined.told) {
    const { incidentId, channelId, lastMs, isUndelivered } = notified;
    if (lastMs <= (knownMs.get(notificationKey(notified)) ?? 0)) continue;
    const channelName = names.get(channelId) ?? channelId;
    const title = titles.get(incidentId) ?? '';
    await addAgentDelivery(sql, { notified, channelName, title, nodeName });
    const what = isUndelivered ? 'rejected a notification from' : 'was notified by';
    const text = `${channelName} ${what} ${nodeName} while the server was unavailable`;
    await addEvents(sql, [{ incidentId, atMs: lastMs, kind: 'told', actor: nodeName, text }]);
  }
}

import type { Clock } from '@/common/base/clock';
import { type NodeState, RECONNECT_MS_MAX } from '@/common/fleet/node';
import type { PollAttempt } from '@/common/monitoring/devices/device';
import type { DeviceReading } from '@/common/monitoring/devices/device-reading';
import { report } from '@/common/protocol/report';
import type { Database } from '@/server/db/database';
import type { Committer } from '@/server/ingest/committer';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import { NOT_STORED } from '@/server/metrics/storage/series-index';
import type { Bus } from '@/server/platform/live/bus';
import type { NewEntry, TimelineStore } from '@/server/platform/timeline/timeline-store';
import type { DeviceMemory } from './device-memory';
import { type DeviceSample, deviceVitals } from './device-samples';
import {
  claimPoll,
  type DeviceWithMemory,
  findDevice,
  type ScheduledDevice,
  savePoll,
} from './device-store';
import { evaluateReading } from './evaluate-reading';

export interface PollRecorderDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly bus: Bus;
  readonly samples: SampleStore;
  readonly entries: TimelineStore;
  readonly committer: Pick<Committer, 'commit'>;
}

/** The server numbers a device's reports itself, so they need only one epoch. */
export const DEVICE_EPOCH = 'device';
/** A single lost poll changes nothing. */
export const FAILURES_TO_CONFIRM = 2;

const STATES: Readonly<Record<PollAttempt['outcome'], NodeState>> = {
  ok: 'live',
  'no-response': 'down',
  error: 'unreporting',
  'no-poller': 'stale',
};

const EMPTY_REPORT = report.parse({
  epoch: DEVICE_EPOCH,
  sequence: 1,
  atMs: 1,
  appliedRevision: 0,
  frames: [],
  statuses: [],
  facts: [],
  events: [],
});

/** Stores the results of polls, and decides a device's state. */
export class PollRecorder {
  readonly #deps: PollRecorderDeps;
  /** By node ID: since when no node has been able to poll. */
  readonly #unpolledMs = new Map<string, number>();

  constructor(deps: PollRecorderDeps) {
    this.#deps = deps;
  }

  /** Discards the result if the device was edited or removed meanwhile. */
  async record(scheduled: ScheduledDevice, attempt: PollAttempt): Promise<void> {
    const { database, bus, clock, entries } = this.#deps;
    const { nodeId } = scheduled;
    const sequence = await claimPoll(database, scheduled);
    const device = await findDevice(database, nodeId);
    if (sequence === undefined || device === undefined) return;
    const isOk = attempt.outcome === 'ok';
    const memory = isOk ? await commitReading(this.#deps, device, attempt.reading, sequence) : null;
    const failures = isOk ? 0 : device.failures + 1;
    const deviceState = this.#isConfirmed(nodeId, attempt, failures)
      ? STATES[attempt.outcome]
      : device.deviceState;
    const error = isOk ? '' : attempt.error;
    const { polledBy } = attempt;
    const about = { nodeId, atMs: clock.wallMs(), actor: 'server' };
    const happened = entriesOf(device, deviceState, error).map((entry) => ({ ...entry, ...about }));
    const timeline = await database.transaction(async (sql) => {
      await savePoll(sql, { nodeId, deviceState, failures, error, polledBy, memory });
      return entries.add(sql, happened);
    });
    for (const entry of timeline) bus.publish({ kind: 'timeline', entry });
    bus.publish({ kind: 'node', nodeId });
  }

  /** After a restart of the agent or the server, the agent gets time to reconnect. */
  #isConfirmed(nodeId: string, { outcome }: PollAttempt, failures: number): boolean {
    if (outcome !== 'no-poller') {
      this.#unpolledMs.delete(nodeId);
      return outcome === 'ok' || failures >= FAILURES_TO_CONFIRM;
    }
    const nowMs = this.#deps.clock.nowMs();
    const sinceMs = this.#unpolledMs.get(nodeId) ?? nowMs;
    this.#unpolledMs.set(nodeId, sinceMs);
    return nowMs - sinceMs >= RECONNECT_MS_MAX;
  }
}

function entriesOf(
  { deviceState: before }: DeviceWithMemory,
  after: NodeState,
  error: string,
): Pick<NewEntry, 'kind' | 'text'>[] {
  if (after === before || (before === 'pending' && after === 'live')) return [];
  return after === 'live'
    ? [{ kind: 'node-returned', text: 'responds again' }]
    : [{ kind: 'node-silent', text: `could not be polled: ${error}` }];
}

async function commitReading(
  deps: PollRecorderDeps,
  { nodeId, settings, watches, memory: before }: DeviceWithMemory,
  reading: DeviceReading,
  sequence: number,
): Promise<DeviceMemory> {
  const atMs = deps.clock.wallMs();
  const { memory, samples, ...sections } = evaluateReading(before, reading, {
    atMs,
    intervalMs: settings.intervalSeconds * 1_000,
    watches: new Map(Object.entries(watches)),
  });
  await deps.committer.commit({
    nodeId,
    report: { ...EMPTY_REPORT, ...sections, sequence, atMs },
    currentEpoch: DEVICE_EPOCH,
    append: deps.samples.prepare([{ atMs, ...(await frameOf(deps, nodeId, samples)) }]),
    vitals: deviceVitals(samples),
  });
  return memory;
}

async function frameOf(
  { database, samples: store }: PollRecorderDeps,
  nodeId: string,
  samples: readonly DeviceSample[],
) {
  const descriptions = samples.map(({ series }) => series);
  const ids = await store.resolve(database, nodeId, descriptions);
  const isStored = (_: unknown, at: number) => ids[at] !== NOT_STORED;
  return {
    seriesIds: Uint32Array.from(ids.filter(isStored)),
    values: Float64Array.from(samples.filter(isStored), ({ value }) => value),
  };
}

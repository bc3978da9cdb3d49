import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import {
  deleteSentUntil,
  findSentBatches,
  hasBacklog,
  markAllUnsent,
  measureQueue,
  type QueueSize,
  receiptName,
  type SentBatch,
  trimQueue,
} from './queue-store';
import { findSettingsProblem } from './settings-probe';
import {
  LOSS_ALERT_MS,
  lastingProblem,
  type StoreStatus,
  storeProblems,
  storeStatus,
} from './store-status';
import type { VictoriaClient } from './victoria-client';

/** VictoriaMetrics makes a sample readable within seconds, and a new series within about ten. */
const READABLE_MS = 20_000;
/** Also allows for the wait in the queue. */
export const INGEST_DELAY_MS = READABLE_MS + 10_000;
/** A batch whose receipt is unreadable for this long was lost. */
const LOST_MS = 40_000;
/** Well above the interval at which VictoriaMetrics flushes to disk. */
const DURABLE_MS = 60_000;

const BACKLOG = 'Recent samples are not yet readable in VictoriaMetrics.';

interface QueueMonitorDeps {
  readonly database: Database;
  readonly client: VictoriaClient;
  readonly sender: { readonly failure: string | undefined };
  readonly claim: Claim;
  readonly clock: Clock;
  readonly log: Log;
  readonly queueBytesMax: number;
  readonly retentionMs: number;
}

/**
 * VictoriaMetrics acknowledges samples that are only in its memory. The claim holder therefore
 * keeps sent rows until they are durable, and has them sent again after a failure. It also limits
 * the queue and stores the status for alerts.
 */
export class QueueMonitor {
  readonly #deps: QueueMonitorDeps;
  readonly #startedMs: number;
  #status: StoreStatus = {};
  #wasReachable = true;
  size: QueueSize = { rows: 0, sizeBytes: 0, unsentBytes: 0 };
  /** Why this server cannot serve current samples. */
  outage: string | undefined;

  constructor(deps: QueueMonitorDeps) {
    this.#deps = deps;
    this.#startedMs = deps.clock.wallMs();
  }

  problems(): string[] {
    const others = storeProblems({ ...this.#status, outage: undefined }, this.#deps.clock.wallMs());
    return [this.outage ?? [], others.map(({ text }) => text)].flat();
  }

  /** Whether every sample received before `INGEST_DELAY_MS` ago is readable now. */
  async isComplete(): Promise<boolean> {
    const batches = await findSentBatches(this.#deps.database, READABLE_MS);
    const missing = await this.#findMissing(batches).catch(() => undefined);
    return missing?.length === 0 && !(await this.#hasBacklog());
  }

  /** @param signal aborted on shutdown, when failed requests do not indicate an outage */
  async check(signal: AbortSignal): Promise<void> {
    const { database, claim, clock, sender } = this.#deps;
    const batches = await findSentBatches(database, READABLE_MS);
    this.#status = (await storeStatus.find(database)) ?? {};
    // An outage neither ends this alert nor confirms a probe that was not readable yet.
    let settings = storeProblems({ settings: this.#status.settings }, clock.wallMs())[0]?.text;
    let failure = sender.failure;
    let missing: readonly SentBatch[] | undefined;
    try {
      missing = await this.#findMissing(batches);
      if (claim.isHeld) settings = await findSettingsProblem(this.#deps);
    } catch (error) {
      failure = messageOf(error);
    }
    if (signal.aborted) return;
    if (claim.isHeld) await this.#confirm(batches, missing);
    const cause = failure ?? (missing?.length || (await this.#hasBacklog()) ? BACKLOG : undefined);
    this.#setOutage(cause);
    this.size = await measureQueue(database);
    if (claim.isHeld) await this.#trimAndSave(settings);
  }

  #setOutage(cause: string | undefined): void {
    const { log } = this.#deps;
    const outage =
      cause && `${cause} Samples are queued, charts are incomplete and metric rules are paused.`;
    if (outage !== this.outage) {
      if (cause === undefined) log.info('sample store recovered');
      else log.warn('sample store degraded', { reason: cause });
    }
    this.outage = outage;
  }

  #hasBacklog(): Promise<boolean> {
    return hasBacklog(this.#deps.database, INGEST_DELAY_MS, READABLE_MS);
  }

  /** Sends a request even without batches, to test the connection. */
  async #findMissing(batches: readonly SentBatch[]): Promise<SentBatch[]> {
    const { client, clock, database } = this.#deps;
    const servers = new Set([database.channel.id, ...batches.map(({ server }) => server)]);
    const times = [clock.wallMs(), ...batches.map(({ receiptAt }) => receiptAt.getTime())].sort(
      (a, b) => a - b,
    );
    const found = await client.export(
      [...servers].map(receiptName),
      times[0] as number,
      (times.at(-1) as number) + 1,
    );
    return batches.filter(
      ({ server, receiptAt }) =>
        !found.get(receiptName(server))?.times.includes(receiptAt.getTime()),
    );
  }

  /** @param missing `undefined` if the receipts could not be read */
  async #confirm(
    batches: readonly SentBatch[],
    missing: readonly SentBatch[] | undefined,
  ): Promise<void> {
    const { database } = this.#deps;
    // A crash can lose part of a batch but not its receipt, so all rows are sent again.
    const isLost = missing?.some(({ ageMs }) => ageMs >= LOST_MS) ?? this.#wasReachable;
    const durable = batches.findLast(({ ageMs }) => ageMs >= DURABLE_MS);
    if (isLost) await markAllUnsent(database);
    else if (missing && durable) await deleteSentUntil(database, durable.sentAt);
    this.#wasReachable = missing !== undefined;
  }

  async #trimAndSave(settings: string | undefined): Promise<void> {
    const { database, claim, clock, log, queueBytesMax } = this.#deps;
    const nowMs = clock.wallMs();
    const before = this.#status;
    const times = { startedMs: this.#startedMs, nowMs };
    const status: StoreStatus = {
      outage: lastingProblem(this.outage, before.outage, times),
      settings: lastingProblem(settings, before.settings, times),
      loss: before.loss && nowMs - before.loss.atMs < LOSS_ALERT_MS ? before.loss : undefined,
    };
    await database.transaction(async (sql) => {
      await claim.assertHeld(sql);
      const dropped = this.size.sizeBytes > queueBytesMax && (await trimQueue(sql, queueBytesMax));
      if (dropped) {
        if (!status.loss) log.error('sample queue is full, dropping the oldest samples', dropped);
        status.loss = { ...dropped, fromMs: status.loss?.fromMs ?? dropped.fromMs, atMs: nowMs };
      }
      if (JSON.stringify(status) !== JSON.stringify(before)) await storeStatus.save(sql, status);
    });
    this.#status = status;
  }
}

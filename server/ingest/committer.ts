import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { DatabaseHealth } from '@/server/db/database';
import { type CheckedReport, hasEvents } from './checked-report';
import { CommitDelay } from './commit-delay';

export interface CommitterDeps {
  /** Commits a batch atomically and returns its new reports. */
  readonly commit: (batch: readonly CheckedReport[]) => Promise<readonly CheckedReport[]>;
  readonly health: () => DatabaseHealth;
  readonly clock: Clock;
}

export type Committer = ReturnType<typeof createCommitter>;

interface Waiting {
  readonly checked: CheckedReport;
  readonly weight: number;
  readonly arrivedMs: number;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

interface Queue {
  readonly reports: Waiting[];
  readonly batchWeight: number;
}

/**
 * Queue capacity in small reports. Beyond it, agents keep their data and retry. It fits a whole
 * fleet, because waiting is free while mass retries starve the commit.
 */
const QUEUE_MAX = 32_000;
/**
 * The committer is behind if a report waits this long or the queue is half full. A simple count
 * would not work: agents with a backlog always have one report queued and would lock others out.
 */
const BEHIND_MS = 4_000;
/**
 * The batch size in sample-only reports. A long queue is drained by half per batch, because each
 * statement waits for an event loop turn, which is slow on a busy server.
 */
const BATCH_MAX = 256;
/** The first reports of two agents, which take about 150 ms. */
const STARTING_BATCH_MAX = 512;
/** The weight of a report with events or documents, whose extra statements block UI queries. */
const WITH_EVENTS = 16;
/** The number of statuses that weigh as much as one report. */
const ROWS_A_REPORT = 4;
/** The same for documents, most of which are stored once for all nodes. */
const DOCUMENTS_A_REPORT = 8;
/** An agent's first reports of a run carry all its definitions, facts and statuses. */
const FIRST_REPORTS = 10;
/** The number of samples that weigh as much as one report. */
const SAMPLES_A_REPORT = 1_250;
/** The batch limit for a long queue. */
const LONG_BATCH_MAX = 2_048;
/** A heavy report lets lighter ones pass, for this long per unit of weight and at most. */
const YIELD_MS = 25;
const YIELD_MS_MAX = 2_000;
/** An agent disconnects after ten seconds without a response, which costs far more than a retry. */
const WAIT_MS_MAX = 6_000;
const TOO_MANY = 'The server has too many reports to write; try again later.';
const TIMES_KEPT = 512;

/**
 * Batches reports into one transaction while the database is busy, because its connection and fsync
 * are the bottleneck. Reports are acknowledged after the commit.
 */
export function createCommitter({ commit, health, clock }: CommitterDeps) {
  // They take turns, so that running agents wait for at most one batch of starting ones.
  const running: Queue = { reports: [], batchWeight: BATCH_MAX };
  const starting: Queue = { reports: [], batchWeight: STARTING_BATCH_MAX };
  const queues = [running, starting];
  const queued = () => running.reports.length + starting.reports.length;
  const commitTimesMs: number[] = [];
  const stats = { reports: 0, repeated: 0, samples: 0 };
  const delayed: Waiting[] = [];
  const delay = new CommitDelay(clock, () => {
    for (const one of delayed.splice(0))
      (one.checked.report.sequence > FIRST_REPORTS ? running : starting).reports.push(one);
    void work();
  });
  let working = false;
  let waitingWeight = 0;

  async function work(): Promise<void> {
    if (working) return;
    working = true;
    while (queued() > 0) {
      for (const queue of queues) if (queue.reports.length > 0) await commitNext(queue);
    }
    working = false;
  }

  async function commitNext(queue: Queue): Promise<void> {
    queue.reports.sort((a, b) => turnMs(a) - turnMs(b));
    const batch = queue.reports.splice(0, batchLength(queue));
    for (const { weight } of batch) waitingWeight -= weight;
    await settle(batch);
    deferOverdue(queue);
  }

  /** Only in a long queue: a short one empties with the next batch. */
  function deferOverdue(queue: Queue): void {
    for (const waiting of queue.reports.splice(batchLength(queue))) {
      if (clock.nowMs() - waiting.arrivedMs < WAIT_MS_MAX) queue.reports.push(waiting);
      else {
        waitingWeight -= waiting.weight;
        waiting.reject(new AppError('BUSY', TOO_MANY));
      }
    }
  }

  async function together(batch: readonly Waiting[]): Promise<void> {
    const fresh = await commit(batch.map(({ checked }) => checked));
    stats.reports += fresh.length;
    stats.repeated += batch.length - fresh.length;
    for (const { append } of fresh) stats.samples += append.samples;
    for (const { arrivedMs, resolve } of batch) {
      commitTimesMs.push(clock.nowMs() - arrivedMs);
      resolve();
    }
    commitTimesMs.splice(0, commitTimesMs.length - TIMES_KEPT);
  }

  /**
   * Isolates a rejected report from its batch by bisection. Retrying one by one after a transient
   * failure would stall a large fleet for minutes.
   */
  async function settle(batch: readonly Waiting[]): Promise<void> {
    try {
      await together(batch);
    } catch (error) {
      if (batch.length === 1) return batch[0]?.reject(refusal(error));
      const half = Math.ceil(batch.length / 2);
      await settle(batch.slice(0, half));
      await settle(batch.slice(half));
    }
  }

  return {
    /**
     * @returns after the commit
     * @throws {AppError} BUSY if the disk or queue is full; INVALID for permanently rejected data
     */
    commit(checked: CheckedReport): Promise<void> {
      if (health().full) {
        throw new AppError('BUSY', "The server's disk is full; reports stay queued on the agent.");
      }
      if (waitingWeight >= QUEUE_MAX) {
        throw new AppError('BUSY', TOO_MANY);
      }
      return new Promise((resolve, reject) => {
        const weight = weightOf(checked);
        waitingWeight += weight;
        delayed.push({ checked, weight, arrivedMs: clock.nowMs(), resolve, reject });
        delay.add(checked);
      });
    },

    /** Commits delayed reports while the database is still open. */
    stop: () => delay.end(),

    /** Whether another session would cause rejected reports or agent timeouts. */
    isBehind(): boolean {
      const firstMs = queues.map(
        ({ reports: [first] }) => first?.arrivedMs ?? Number.POSITIVE_INFINITY,
      );
      const waitedMs = clock.nowMs() - Math.min(...firstMs);
      return waitedMs >= BEHIND_MS || waitingWeight >= QUEUE_MAX / 2;
    },

    /** Whether the first reports of starting agents already fill two batches. */
    hasStartingBacklog: (): boolean =>
      starting.reports.reduce((sum, { weight }) => sum + weight, 0) >= 2 * STARTING_BATCH_MAX,

    stats: () => ({
      ...stats,
      waiting: queued() + delayed.length,
      ...spreadOf(commitTimesMs),
    }),
  };
}

function spreadOf(commitTimesMs: readonly number[]) {
  const sorted = [...commitTimesMs].sort((a, b) => a - b);
  return {
    commitMsMedian: sorted[Math.floor(sorted.length / 2)] ?? 0,
    commitMsMax: sorted.at(-1) ?? 0,
  };
}

/** Routine reports keep nodes live, so they pass large ones. */
function turnMs({ arrivedMs, weight }: Waiting): number {
  return arrivedMs + Math.min(YIELD_MS_MAX, weight * YIELD_MS);
}

function weightOf({ report, append }: CheckedReport): number {
  const rows = report.statuses.length + report.checks.length + report.facts.length;
  return (
    (hasEvents(report) ? WITH_EVENTS : 1) +
    Math.floor(rows / ROWS_A_REPORT) +
    Math.floor(report.documents.length / DOCUMENTS_A_REPORT) +
    Math.floor(append.samples / SAMPLES_A_REPORT)
  );
}

/** The size of the next batch, at least one. */
function batchLength({ reports: queue, batchWeight }: Queue): number {
  const weightMax = Math.min(LONG_BATCH_MAX, Math.max(batchWeight, queue.length / 2));
  let weight = 0;
  const end = queue.findIndex((waiting) => {
    weight += waiting.weight;
    return weight > weightMax;
  });
  return end === -1 ? queue.length : Math.max(1, end);
}

/** SQLSTATE class 22 is "data exception": the same report would fail for ever. */
function refusal(error: unknown): unknown {
  const { code } = error as { code?: unknown };
  if (typeof code !== 'string' || !code.startsWith('22')) return error;
  return new AppError('INVALID', `The database rejected this report: ${messageOf(error)}`, {
    cause: error,
  });
}

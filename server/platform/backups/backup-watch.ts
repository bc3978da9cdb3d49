import { z } from 'zod';
import { checkOf, externalSubject } from '@/common/alerting/problem-sources';
import type { Clock } from '@/common/base/clock';
import { formatDuration } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { firstSentence } from '@/common/base/text';
import type { Sql } from '@/server/db/database';
import type { Claim } from '../jobs/claims';
import { jobStateStore } from '../jobs/job-state-store';
import type { Bus } from '../live/bus';
import type { ProblemSource } from '../problem-source';

export interface BackupWatchDeps {
  readonly database: Sql;
  readonly bus: Pick<Bus, 'publish'>;
  /** Only the server that makes the scheduled backups judges them. */
  readonly claim: Pick<Claim, 'isHeld'>;
  readonly clock: Clock;
  readonly log: Log;
  /** 0 if scheduled backups are disabled. */
  readonly intervalMs: number;
}

export type BackupOutcome = { readonly ok: true } | { readonly ok: false; readonly reason: string };

const backupStatus = z.object({
  /** Running time since the last good backup. Downtime and clock changes do not count. */
  waitedMs: z.number(),
  problem: z.object({ sinceMs: z.number(), text: z.string() }).nullable(),
  /** Set if a good backup, rather than a disabled schedule, ended the last problem. */
  hasSucceeded: z.boolean().optional(),
});

type BackupStatus = z.infer<typeof backupStatus>;

const HEALTHY: BackupStatus = { waitedMs: 0, problem: null };
/** Allows for the delay after a start and for the backup's own duration. */
const GRACE_MS = 3_600_000;

const store = jobStateStore('backup', backupStatus);

export const backupProblems: ProblemSource = {
  name: 'backup',
  async list({ sql }) {
    const problem = (await store.find(sql))?.problem;
    if (!problem) return [];
    const subject = externalSubject('backup', checkOf('backup'));
    return [{ ...subject, severity: 'warning', title: firstSentence(problem.text), ...problem }];
  },
  recovery: async (_, { sql }) =>
    (await store.find(sql))?.hasSucceeded ? { text: 'The last backup succeeded.' } : undefined,
};

/** Tracks failed and overdue backups in the database, where alerting finds them. */
export class BackupWatch {
  readonly #deps: BackupWatchDeps;
  #countedMs: number;
  #problem: BackupStatus['problem'] = null;
  /** Kept until it is stored, because the database may be why a backup failed. */
  #outcome: BackupOutcome | undefined;
  #updating = Promise.resolve();

  constructor(deps: BackupWatchDeps) {
    this.#deps = deps;
    this.#countedMs = deps.clock.nowMs();
  }

  problems(): string[] {
    return this.#problem === null ? [] : [this.#problem.text];
  }

  record(outcome: BackupOutcome): Promise<void> {
    this.#outcome = outcome;
    return this.update();
  }

  /** Call regularly. Never rejects. */
  update(): Promise<void> {
    this.#updating = this.#updating
      .then(() => this.#update())
      .catch((error: unknown) => {
        this.#deps.log.warn('failed to store the backup status', { reason: messageOf(error) });
      });
    return this.#updating;
  }

  async #update(): Promise<void> {
    const { database, bus, claim, clock } = this.#deps;
    const before = (await store.find(database)) ?? HEALTHY;
    const [outcome, nowMs] = [this.#outcome, clock.nowMs()];
    const after = claim.isHeld ? this.#next(before, outcome, nowMs - this.#countedMs) : before;
    this.#problem = after.problem;
    const isChanged = after.problem?.text !== before.problem?.text;
    if (isChanged || after.waitedMs !== before.waitedMs) await store.save(database, after);
    this.#countedMs = nowMs;
    if (this.#outcome === outcome) this.#outcome = undefined;
    if (isChanged) bus.publish({ kind: 'alerts', what: 'outside', id: '' });
  }

  #next(before: BackupStatus, outcome: BackupOutcome | undefined, runningMs: number): BackupStatus {
    const { intervalMs, clock } = this.#deps;
    if (outcome?.ok) return { ...HEALTHY, hasSucceeded: true };
    if (intervalMs === 0) return HEALTHY;
    const waitedMs = before.waitedMs + runningMs;
    const sinceMs = before.problem?.sinceMs ?? clock.wallMs();
    if (outcome !== undefined) {
      return { waitedMs, problem: { sinceMs, text: `The last backup failed: ${outcome.reason}` } };
    }
    const overdueMs = 2 * intervalMs + GRACE_MS;
    if (before.problem !== null || waitedMs < overdueMs) return { ...before, waitedMs };
    const text = `No backup has succeeded for more than ${formatDuration(overdueMs)}.`;
    return { waitedMs, problem: { sinceMs, text } };
  }
}

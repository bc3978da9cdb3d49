import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import { RETURN_MS_MAX } from '@/common/fleet/node';
import type { RuleGroupStatus } from '@/common/metrics/rules/rule-status';
import {
  deleteExternalAlerts,
  resolveExternalAlerts,
  saveExternalAlerts,
} from '@/server/alerting/external-alert-store';
import type { Database } from '@/server/db/database';
import type { SampleReceiver } from '@/server/metrics/prometheus/sample-receiver';
import type { Claim } from '@/server/platform/jobs/claims';
import type { Bus } from '@/server/platform/live/bus';
import type { DeployedGroup, DeployedRules } from './deployed-rules';
import {
  type EvaluateGroupDeps,
  evaluateGroup,
  keyedRules,
  queryAt,
  queryTimeMs,
} from './evaluate-group';
import { findMeasured } from './measured-alerts';
import { ReadRetries } from './read-retries';
import { firingAlerts } from './rule-alerts';
import {
  deleteGroupStatus,
  findGroupStatuses,
  groupKey,
  saveGroupStatus,
} from './rule-group-store';
import { RuleRecorder } from './rule-recorder';

/** The longest wait between rounds, in case a deployment event was missed. */
const IDLE_MS = 60_000;
/** The wait after a failed round, and between checks of the claim on a standby server. */
const RETRY_MS = 5_000;
/** A group that is this late was paused. */
const PAUSED_MS = 60_000;
/** The longest chain of recording rules across groups that is refreshed after a pause. */
const REFRESH_PASSES = 3;

export interface RuleJobDeps extends EvaluateGroupDeps {
  readonly database: Database;
  readonly received: Pick<SampleReceiver, 'takeFrom'>;
  readonly deployed: DeployedRules;
  readonly claim: Claim;
  readonly bus: Bus;
  readonly log: Log;
}

interface Schedule {
  readonly recorder: RuleRecorder;
  /** The definition that was last evaluated. A new revision replaces it. */
  group?: DeployedGroup;
  dueMs: number;
}

/** Evaluates the deployed rule groups on the server that holds the claim. */
export class RuleJob {
  readonly #deps: RuleJobDeps;
  readonly #retries: ReadRetries;
  readonly #job: Job;
  readonly #schedules = new Map<string, Schedule>();
  /** Mirrors the database while this server holds the claim. */
  #statuses: Map<string, RuleGroupStatus> | undefined;
  #diskFullMs = Number.NEGATIVE_INFINITY;

  constructor(deps: RuleJobDeps) {
    this.#retries = new ReadRetries(deps.prometheus, deps.clock);
    this.#deps = { ...deps, prometheus: this.#retries };
    this.#job = new Job({
      clock: deps.clock,
      claim: deps.claim,
      pauseMs: RETRY_MS,
      run: () => this.#round(),
      onStandby: () => {
        this.#statuses = undefined;
      },
      onError: (reason) => {
        this.#statuses = undefined;
        deps.log.warn('failed to evaluate rules', { reason });
      },
    });
  }

  start(): void {
    void this.#followDeployments();
    void this.#job.wake();
  }

  stop(): Promise<void> {
    return this.#job.stop();
  }

  async #followDeployments(): Promise<void> {
    for await (const _ of this.#deps.bus.follow(['packs', 'resync'], this.#job.signal)) {
      void this.#job.wake();
    }
  }

  /** @returns the time until the next group is due */
  async #round(): Promise<number> {
    const { database, deployed, clock } = this.#deps;
    this.#statuses ??= await findGroupStatuses(database);
    const groups = new Map((await deployed.groups()).map((group) => [groupKey(group), group]));
    // The groups of a file that no longer loads keep their alerts.
    const invalidFiles = [...groups.values()].flatMap(({ file, error }) => (error ? file : []));
    for (const [key, { file }] of this.#statuses) {
      if (groups.has(key) || invalidFiles.includes(file)) continue;
      await this.#commit(key, undefined);
      await this.#schedules.get(key)?.recorder.retain(new Set(), clock.wallMs());
      this.#schedules.delete(key);
    }
    if (groups.size > 0 && (await this.#isPaused())) return RETRY_MS;
    if (this.#deps.externalStore) await this.#refreshRecorded(groups);
    if (this.#retries.shouldRetry('refresh')) return RETRY_MS;
    let nextMs = clock.nowMs() + IDLE_MS;
    for (const [key, group] of groups) nextMs = Math.min(nextMs, await this.#runIfDue(key, group));
    return Math.max(0, nextMs - clock.nowMs());
  }

  /** Incomplete samples would end firing alerts and start those about absent data. */
  async #isPaused(): Promise<boolean> {
    const { database, clock, externalStore } = this.#deps;
    if (database.health().full) this.#diskFullMs = clock.nowMs();
    const lacksReports = clock.nowMs() - this.#diskFullMs < RETURN_MS_MAX;
    const isPaused = lacksReports || (await externalStore?.isComplete()) === false;
    if (isPaused) this.#retries.reset();
    return isPaused;
  }

  /** Recorded series go stale during a pause, and an alert may read those of a later group. */
  async #refreshRecorded(groups: ReadonlyMap<string, DeployedGroup>): Promise<void> {
    const { clock } = this.#deps;
    const paused = [...groups].filter(([key, { intervalMs }]) => {
      const evaluatedMs = this.#statuses?.get(key)?.evaluatedMs ?? Number.POSITIVE_INFINITY;
      return clock.wallMs() - evaluatedMs > intervalMs + PAUSED_MS;
    });
    for (let pass = 0; pass < Math.min(REFRESH_PASSES, groups.size - 1); pass++) {
      for (const [key, group] of paused) {
        const { recorder } = this.#scheduleOf(key);
        const rules = group.rules.filter(({ type }) => type === 'recording');
        const run = {
          nowMs: Math.round(clock.wallMs()),
          record: recorder.record.bind(recorder),
          signal: this.#job.signal,
        };
        await evaluateGroup(this.#deps, { ...group, rules }, run);
      }
    }
  }

  #scheduleOf(key: string): Schedule {
    const schedule = this.#schedules.get(key) ?? {
      recorder: new RuleRecorder(this.#deps.received),
      dueMs: 0,
    };
    this.#schedules.set(key, schedule);
    return schedule;
  }

  /** @returns when the group is due next */
  async #runIfDue(key: string, group: DeployedGroup): Promise<number> {
    const { clock } = this.#deps;
    const schedule = this.#scheduleOf(key);
    const lateMs = clock.nowMs() - schedule.dueMs;
    const isChanged = schedule.group !== group;
    if (!isChanged && lateMs < 0) return schedule.dueMs;
    const previous = this.#statuses?.get(key);
    const wallMs = Math.round(clock.wallMs());
    // Evaluation times stay a whole interval apart, so that timer jitter does not lengthen `for`.
    const plannedMs = (previous?.evaluatedMs ?? 0) + group.intervalMs;
    const isOnTime = !isChanged && Math.abs(wallMs - plannedMs) < group.intervalMs;
    const nowMs = isOnTime ? plannedMs : wallMs;
    schedule.dueMs = clock.nowMs() + group.intervalMs - (wallMs - nowMs);
    schedule.group = group;
    const { recorder } = schedule;
    await recorder.retain(keyedRules(group.rules), queryTimeMs(this.#deps, group, nowMs));
    const record = recorder.record.bind(recorder);
    const run = { nowMs, previous, record, signal: this.#job.signal };
    const isStored = await this.#commit(key, await evaluateGroup(this.#deps, group, run));
    if (!isStored) schedule.dueMs = clock.nowMs() + RETRY_MS;
    return schedule.dueMs;
  }

  /**
   * Stores a group's status with its firing alerts. Without a status, removes both.
   * @returns false if the sample store failed during the evaluation
   */
  async #commit(key: string, status: RuleGroupStatus | undefined): Promise<boolean> {
    const { database, claim, bus } = this.#deps;
    const before = firingAlerts(this.#statuses?.get(key));
    const firing = firingAlerts(status);
    const ended = [...before.values()].filter(({ fingerprint }) => !firing.has(fingerprint));
    const atMs = queryTimeMs(this.#deps, this.#schedules.get(key)?.group, status?.evaluatedMs ?? 0);
    const measured = await findMeasured(ended, status, queryAt(this.#deps.prometheus, atMs));
    if (status !== undefined && (await this.#isPaused())) return false;
    if (this.#retries.shouldRetry(key)) return false;
    const fingerprints = (isResolved: boolean): string[] =>
      ended
        .filter((alert) => measured.has(alert) === isResolved)
        .map(({ fingerprint }) => fingerprint);
    await database.transaction(async (sql) => {
      await claim.assertHeld(sql);
      if (status === undefined) await deleteGroupStatus(sql, key);
      else await saveGroupStatus(sql, status);
      if (ended.length > 0) {
        await resolveExternalAlerts(sql, fingerprints(true));
        await deleteExternalAlerts(sql, fingerprints(false));
      }
      if (firing.size > 0) await saveExternalAlerts(sql, [...firing.values()]);
    });
    if (status === undefined) this.#statuses?.delete(key);
    else this.#statuses?.set(key, status);
    if (ended.length > 0 || firing.size !== before.size) {
      bus.publish({ kind: 'alerts', what: 'outside', id: '' });
    }
    return true;
  }
}

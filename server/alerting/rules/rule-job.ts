import type { Cancel } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { RuleGroupStatus } from '@/common/metrics/rules/rule-status';
import type { Database } from '@/server/db/database';
import type { SampleReceiver } from '@/server/metrics/prometheus/sample-receiver';
import type { Claim } from '@/server/platform/jobs/claims';
import type { Bus } from '@/server/platform/live/bus';
import {
  deleteExternalAlerts,
  resolveExternalAlerts,
  saveExternalAlerts,
} from '../external-alert-store';
import type { DeployedGroup, DeployedRules } from './deployed-rules';
import { type EvaluateGroupDeps, evaluateGroup, keyedRules, queryAt } from './evaluate-group';
import { findMeasured } from './measured-alerts';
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
  readonly #stop = new AbortController();
  readonly #schedules = new Map<string, Schedule>();
  /** Mirrors the database while this server holds the claim. */
  #statuses: Map<string, RuleGroupStatus> | undefined;
  #running: Promise<void> = Promise.resolve();
  #cancel: Cancel = () => undefined;

  constructor(deps: RuleJobDeps) {
    this.#deps = deps;
  }

  start(): void {
    void this.#followDeployments();
    this.#wake();
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    this.#cancel();
    await this.#running;
  }

  async #followDeployments(): Promise<void> {
    for await (const _ of this.#deps.bus.follow(['packs', 'resync'], this.#stop.signal)) {
      this.#wake();
    }
  }

  #wake(): void {
    this.#running = this.#running.then(() => this.#run());
  }

  async #run(): Promise<void> {
    const { clock, claim, log } = this.#deps;
    const { signal } = this.#stop;
    this.#cancel();
    let waitMs = RETRY_MS;
    try {
      signal.throwIfAborted();
      if (claim.isHeld) waitMs = await this.#round();
      else this.#statuses = undefined;
    } catch (error) {
      this.#statuses = undefined;
      if (!signal.aborted) log.warn('failed to evaluate rules', { reason: messageOf(error) });
    }
    if (!signal.aborted) this.#cancel = clock.after(waitMs, () => this.#wake());
  }

  /** @returns the time until the next group is due */
  async #round(): Promise<number> {
    const { database, deployed, clock } = this.#deps;
    this.#statuses ??= await findGroupStatuses(database);
    const groups = new Map((await deployed.groups()).map((group) => [groupKey(group), group]));
    for (const key of this.#statuses.keys()) {
      if (groups.has(key)) continue;
      await this.#commit(key, undefined);
      await this.#schedules.get(key)?.recorder.retain(new Set(), clock.wallMs());
      this.#schedules.delete(key);
    }
    let nextMs = clock.nowMs() + IDLE_MS;
    for (const [key, group] of groups) nextMs = Math.min(nextMs, await this.#runIfDue(key, group));
    return Math.max(0, nextMs - clock.nowMs());
  }

  /** @returns when the group is due next */
  async #runIfDue(key: string, group: DeployedGroup): Promise<number> {
    const { clock, received } = this.#deps;
    const schedule = this.#schedules.get(key) ?? { recorder: new RuleRecorder(received), dueMs: 0 };
    this.#schedules.set(key, schedule);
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
    await recorder.retain(keyedRules(group.rules), nowMs - group.queryOffsetMs);
    const record = recorder.record.bind(recorder);
    const run = { nowMs, previous, record, signal: this.#stop.signal };
    await this.#commit(key, await evaluateGroup(this.#deps, group, run));
    return schedule.dueMs;
  }

  /** Stores a group's status with its firing alerts. Without a status, removes both. */
  async #commit(key: string, status: RuleGroupStatus | undefined): Promise<void> {
    const { database, claim, bus } = this.#deps;
    const before = firingAlerts(this.#statuses?.get(key));
    const firing = firingAlerts(status);
    const ended = [...before.values()].filter(({ fingerprint }) => !firing.has(fingerprint));
    const atMs = (status?.evaluatedMs ?? 0) - (this.#schedules.get(key)?.group?.queryOffsetMs ?? 0);
    const measured = await findMeasured(ended, status, queryAt(this.#deps.prometheus, atMs));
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
      if (firing.size > 0) await saveExternalAlerts(sql, JSON.stringify([...firing.values()]));
    });
    if (status === undefined) this.#statuses?.delete(key);
    else this.#statuses?.set(key, status);
    if (ended.length > 0 || firing.size !== before.size) {
      bus.publish({ kind: 'alerts', what: 'outside', id: '' });
    }
  }
}

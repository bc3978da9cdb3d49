import { readCalendar } from '@/common/alerting/engine/silence-calendar';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { gapsText, runGaps } from '@/common/patching/patch-gaps';
import { haltOf } from '@/common/patching/patch-halt';
import { admit, holdsTurn, RoleMap } from '@/common/patching/patch-order';
import {
  isInTurn,
  type PatchPreview,
  type PatchRun,
  type StoredHost,
} from '@/common/patching/patch-run';
import type { Database, Sql } from '@/server/db/database';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Claim } from '@/server/platform/jobs/claims';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import { TurnPhaseRunner } from './host-turn';
import type { PatchData } from './patch-data';
import type { HostOfRun } from './patch-store';
import { emptyRunText, hostsOf, type PlanDeps, planRun } from './plan-run';
import type { HostChange, TurnContext, TurnDeps } from './turn-context';

export interface PatchDriverDeps extends TurnDeps {
  readonly database: Database;
  readonly claim: Claim;
  readonly builds: PlanDeps['builds'];
  readonly samples: PlanDeps['samples'];
  readonly audit: Pick<AuditService, 'record'>;
  readonly timeline: Pick<TimelineService, 'record'>;
  readonly bus: Pick<Bus, 'publish'>;
  readonly log: Log;
}

/** After a server start, agents have this long to reconnect before they count as absent. */
const RECONNECT_MS = 120_000;
const ALERTS_CHANGED = { kind: 'alerts', what: 'outside', id: '' } as const;

/** Advances patch runs. All their state is in the database, so any server can continue them. */
export class PatchDriver {
  readonly #deps: PatchDriverDeps;
  readonly #data: PatchData;
  readonly #startedMs: number;
  #runners = new Map<string, TurnPhaseRunner>();

  constructor(deps: PatchDriverDeps) {
    this.#deps = deps;
    this.#data = deps.data;
    this.#startedMs = deps.clock.nowMs();
  }

  async look(): Promise<void> {
    const { database, claim } = this.#deps;
    const runs = claim.isHeld ? await this.#data.findOpenRuns(database) : [];
    for (const run of runs) {
      if (run.state === 'scheduled') await this.#openWindow(run, runs);
      else if (run.state === 'running') {
        const isDone = await this.#change(run.id, (sql, now) => this.#admit(sql, now));
        if (isDone) this.#deps.bus.publish(ALERTS_CHANGED);
      }
    }
    await this.#advanceHosts(runs);
  }

  /** Runs `change` on the current row, with all runs locked. */
  #change<Result>(
    id: number,
    change: (sql: Sql, run: PatchRun) => Promise<Result>,
  ): Promise<Result | undefined> {
    return this.#deps.database.transaction(async (sql) => {
      await this.#deps.claim.assertHeld(sql);
      await this.#data.lockRuns(sql);
      const run = await this.#data.findRun(sql, id);
      return run && (await change(sql, run));
    });
  }

  async #openWindow(schedule: PatchRun, runs: readonly PatchRun[]): Promise<void> {
    const { clock, audit, bus } = this.#deps;
    const { id, plan, author } = schedule;
    const nowMs = clock.wallMs();
    const span =
      plan.window && readCalendar(plan.window).next(Math.max(nowMs, schedule.untilMs ?? 0));
    if (span === null) {
      const reason = 'No further window.';
      return this.#change(id, (sql, run) =>
        this.#data.saveRun(sql, { ...run, state: 'done', reason, changedMs: nowMs }),
      );
    }
    const isBlocked = runs.some(
      ({ scheduleId, state }) => scheduleId === id && state !== 'cancelled' && state !== 'done',
    );
    if (span.startMs > nowMs || isBlocked || this.#isReconnecting()) return;
    const [preview, error] = await this.#plan(schedule);
    await this.#change(id, async (sql, current) => {
      if (current.state !== 'scheduled') return;
      await this.#data.saveRun(sql, { ...current, untilMs: span.endMs, changedMs: nowMs });
      const state = error === undefined ? 'running' : 'stopped';
      const runId = await this.#data.addRun(
        sql,
        {
          plan,
          author,
          state,
          reason: error ?? '',
          scheduleId: id,
          untilMs: span.endMs,
          createdMs: nowMs,
        },
        hostsOf(preview, nowMs),
      );
      const target = { target: `patch-run:${runId}`, targetName: `Patch run ${runId}` };
      await audit.record(sql, {
        by: 'server',
        action: 'patch.start',
        ...target,
        after: { scheduleId: id },
      });
    });
    bus.publish(ALERTS_CHANGED);
  }

  #isReconnecting(): boolean {
    return this.#deps.clock.nowMs() - this.#startedMs < RECONNECT_MS;
  }

  /** A canary that is offline or removed does not prevent a scheduled run. */
  async #plan({ plan }: PatchRun): Promise<readonly [PatchPreview, error: string | undefined]> {
    try {
      const preview = await planRun(plan, this.#deps).catch(() =>
        planRun({ ...plan, canary: '' }, this.#deps),
      );
      return [preview, emptyRunText(preview)];
    } catch (error) {
      if (!AppError.is(error)) throw error;
      return [{ hosts: [], singleRoles: [], warnings: [], nextMs: null }, error.message];
    }
  }

  /** @returns whether the run is done */
  async #admit(sql: Sql, run: PatchRun): Promise<boolean> {
    if (run.state !== 'running') return false;
    const nowMs = this.#deps.clock.wallMs();
    if (run.untilMs !== null && nowMs >= run.untilMs)
      await this.#data.skipWaitingHosts(sql, run.id, {
        reason: 'The window closed.',
        sinceMs: nowMs,
      });
    const hosts = await this.#data.listHosts(sql, run.id);
    if (!hosts.some(({ state }) => state === 'waiting' || isInTurn(state))) {
      const reason = hosts.length === 0 ? 'No host was selected.' : gapsText(runGaps(hosts));
      await this.#data.saveRun(sql, {
        ...run,
        state: 'done',
        reason,
        changedMs: nowMs,
      });
      await this.#record(sql, run, 'patch.finish', {
        updated: hosts.filter(({ state }) => state === 'updated').length,
      });
      return true;
    }
    const hold = await this.#data.findHold(sql, nowMs);
    const holders = (await this.#data.findUnfinishedHosts(sql)).filter(holdsTurn);
    const { start, blocker } = admit(
      hosts,
      run.plan,
      new RoleMap(await this.#data.findMemberships(sql, nowMs), holders),
      holders,
    );
    for (const { nodeId } of hold === undefined ? start : [])
      await this.#data.updateHost(
        sql,
        { runId: run.id, nodeId },
        { state: 'downloading', reason: '', sinceMs: nowMs },
      );
    const other = holders.find((one) => one === blocker && one.runId !== run.id);
    const reason = hold ?? (other ? `Waiting for ${other.name} in patch run ${other.runId}.` : '');
    if (reason !== run.reason) await this.#data.saveRun(sql, { ...run, reason, changedMs: nowMs });
    return false;
  }

  async #advanceHosts(runs: readonly PatchRun[]): Promise<void> {
    const { database, clock, log } = this.#deps;
    const unfinished = runs.some(({ state }) => state !== 'scheduled')
      ? await this.#data.findUnfinishedHosts(database)
      : [];
    const active = unfinished.filter(({ state, isOut }) => state !== 'failed' || isOut);
    const keyOf = ({ runId, nodeId, attempt, state, nextStep, serving }: HostOfRun) =>
      [runId, nodeId, attempt, state, nextStep, state === 'checking-roles' && serving].join();
    this.#runners = new Map(
      active
        .map(keyOf)
        .map((key) => [key, this.#runners.get(key) ?? new TurnPhaseRunner(this.#deps)]),
    );
    if (active.length === 0) return;
    const out = unfinished.filter(({ isOut, state }) => isOut || state === 'releasing');
    const fleet = {
      roles: new RoleMap(
        await this.#data.findMemberships(database, clock.wallMs()),
        out.filter(({ isOut }) => isOut),
      ),
      isReconnecting: this.#isReconnecting(),
      out: new Set(out.map(({ nodeId }) => nodeId)),
      hold: await this.#data.findHold(database, clock.wallMs()),
    };
    const steps = active.map(async (host) => {
      const run = runs.find(({ id }) => id === host.runId);
      const runner = this.#runners.get(keyOf(host));
      if (run === undefined || runner === undefined) return;
      const context = { ...fleet, run, host, commit: () => this.#commit(host) };
      await this.#save(context, await runner.advance(context));
    });
    for (const result of await Promise.allSettled(steps)) {
      if (result.status === 'rejected')
        log.warn('failed to advance a host', { reason: messageOf(result.reason) });
    }
  }

  /** Takes the same lock as a cancel, so that one of the two is clearly first. */
  async #commit(host: HostOfRun): Promise<boolean> {
    const isAllowed = await this.#change(host.runId, async (sql, run) => {
      const nowMs = this.#deps.clock.wallMs();
      const stored = await this.#findUnmoved(sql, run, host);
      if (stored === undefined || haltOf(run, stored, nowMs) !== undefined) return false;
      if ((await this.#data.findHold(sql, nowMs)) !== undefined) return false;
      await this.#data.updateHost(sql, stored, { isTouched: true, isStarted: true });
      return true;
    });
    return isAllowed === true;
  }

  async #save({ run, host }: TurnContext, given: HostChange): Promise<void> {
    const { clock, maintenance, timeline, bus } = this.#deps;
    const isMoved = (given.state ?? host.state) !== host.state;
    const change = {
      ...(isMoved && { reason: '', sinceMs: clock.wallMs(), isStarted: false }),
      ...given,
    };
    const next = { ...host, ...change };
    if (JSON.stringify(next) === JSON.stringify(host)) return;
    const hasFailed = isMoved && next.state === 'failed';
    const isBack = next.serving === 'verified' && host.serving !== 'verified';
    // First, so that a crash cannot leave a failed or serving host silenced.
    if (
      host.isOut &&
      (!next.isOut ||
        hasFailed ||
        next.attempt !== host.attempt ||
        (isBack && next.state !== 'returning'))
    )
      await maintenance.end(run, host);
    await this.#change(run.id, (sql, current) => this.#store(sql, current, host, change));
    if (next.state === 'failed') bus.publish(ALERTS_CHANGED);
    if (next.state !== 'updated') return;
    const text = `patch run ${run.id}: ${next.reason.replace(/^./, (letter) => letter.toLowerCase()).replace(/\.$/, '')}`;
    await timeline.record({ kind: 'execution', nodeId: host.nodeId, actor: run.author, text });
  }

  /** Writes only the change, because an operator may have changed other fields meanwhile. */
  async #store(sql: Sql, run: PatchRun, before: StoredHost, change: HostChange): Promise<void> {
    const stored = await this.#findUnmoved(sql, run, before);
    if (stored === undefined) return;
    const { state, name, reason, sinceMs } = { ...before, ...change };
    // A host must not leave service after its run has stopped.
    const isLate = state === 'draining' && !before.isOut && run.state !== 'running';
    await this.#data.updateHost(sql, stored, isLate ? { state: 'waiting' } : change);
    if (run.state === 'cancelled')
      await this.#data.skipWaitingHosts(sql, run.id, { reason: run.reason, sinceMs });
    if (change.state !== 'failed') return;
    await this.#record(sql, run, 'patch.fail', { node: name, phase: before.state, reason });
    if (run.state !== 'running') return;
    await this.#data.saveRun(sql, {
      ...run,
      state: 'stopped',
      reason: `${name}: ${reason}`,
      changedMs: sinceMs,
    });
  }

  /** @returns the stored host, unless an operator has moved it since it was read */
  async #findUnmoved(sql: Sql, run: PatchRun, host: StoredHost): Promise<HostOfRun | undefined> {
    const stored = await this.#data.findHost(sql, run.id, host.nodeId);
    return stored?.state === host.state && stored.attempt === host.attempt ? stored : undefined;
  }

  async #record(sql: Sql, { id }: PatchRun, action: string, after: object): Promise<void> {
    const target = { target: `patch-run:${id}`, targetName: `Patch run ${id}` };
    await this.#deps.audit.record(sql, { by: 'server', action, ...target, after });
  }
}

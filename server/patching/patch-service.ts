import { readCalendar } from '@/common/alerting/engine/silence-calendar';
import { AppError } from '@/common/base/errors';
import { runGaps, withShownState } from '@/common/patching/patch-gaps';
import {
  isInTurn,
  isSchedule,
  type PatchHost,
  type PatchPlan,
  type PatchPreview,
  type PatchRun,
  type PatchRunRow,
  type PatchRunView,
  type PendingNode,
  type StoredHost,
  type StoredHostRow,
} from '@/common/patching/patch-run';
import type { Database, Sql } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { createRateLimit } from '@/server/platform/rate-limit';
import { findListAges, withListAge } from './list-ages';
import type { PatchData } from './patch-data';
import type { CountedRun, HostOfRun } from './patch-store';
import { emptyRunText, hostsOf, type PlanDeps, planRun } from './plan-run';

export interface PatchServiceDeps extends PlanDeps {
  readonly database: Database;
  readonly audit: Pick<AuditService, 'record'>;
  readonly bus: Pick<Bus, 'publish'>;
}

export type PatchService = ReturnType<typeof createPatchService>;

const OPEN_MAX = 100;
const LISTED_MAX = 150;
const RESTART_WARNING =
  'This schedule is from version 0.2.0, and now also restarts services that use replaced files. If it may reboot, it does so for those that cannot be restarted, unless they are in linux.restart_excluded. Cancel it, then create it again with --restart never to opt out of restarts, or with --restart if-needed to confirm them.';

export function createPatchService(deps: PatchServiceDeps) {
  const { database, data, clock, audit } = deps;
  const limit = createRateLimit(clock, { turns: 60, windowMs: 60_000 });
  const findHold = () => data.findHold(database, clock.wallMs());
  const rowOf = (
    { lacksRestartPolicy, ...run }: CountedRun,
    hold: string | undefined,
  ): PatchRunRow => ({
    ...run,
    ...(lacksRestartPolicy && isUpdateSchedule(run) && { warnings: [RESTART_WARNING] }),
    nextMs: nextMsOf(run, clock.wallMs()),
    isIncomplete: isIncomplete(run),
    isPaused: run.state === 'running' && hold !== undefined,
  });

  function preview(plan: PatchPlan, by: Actor): Promise<PatchPreview> {
    limit.take(by.user.id);
    return planRun(plan, deps);
  }

  return {
    async pending(targets: string): Promise<readonly PendingNode[]> {
      const ids = (await data.findTargets(database, targets)).map(({ id }) => id);
      const ages = await findListAges(deps, ids);
      const nodes = await data.findPendingNodes(database, ids);
      return nodes.map((node) => withListAge(node, ages.get(node.nodeId) ?? null));
    },

    preview,

    async list(): Promise<PatchRunRow[]> {
      const hold = await findHold();
      return (await data.listRuns(database, LISTED_MAX)).map((run) => rowOf(run, hold));
    },

    async get(id: number): Promise<PatchRunView> {
      const run = rowOf(await requireRun(data, database, id), await findHold());
      const hosts = await data.listHosts(database, id);
      const gaps = runGaps(hosts);
      const isIncomplete = run.isIncomplete || (run.state === 'done' && gaps.length > 0);
      return { ...run, isIncomplete, gaps, hosts: hosts.map(withShownState) };
    },

    host: async (id: number, node: string): Promise<PatchHost> =>
      withShownState(await requireHost(data, database, id, node)),

    /** @throws {AppError} INVALID if no host can be updated, or a role's downtime is not allowed */
    async start(plan: PatchPlan, by: Actor): Promise<{ id: number }> {
      const planned = await preview(plan, by);
      const nowMs = clock.wallMs();
      checkPlan(plan, planned);
      const hasWindow = plan.window !== null;
      return database.transaction(async (sql) => {
        await data.lockRuns(sql);
        if ((await data.findOpenRuns(sql)).length >= OPEN_MAX)
          throw new AppError('CONFLICT', `${OPEN_MAX} runs and schedules are open. Cancel some.`);
        const state = hasWindow ? 'scheduled' : 'running';
        const id = await data.addRun(
          sql,
          {
            plan,
            state,
            reason: '',
            author: by.user.name,
            scheduleId: null,
            untilMs: null,
            createdMs: nowMs,
          },
          hasWindow ? [] : hostsOf(planned, nowMs),
        );
        const action = hasWindow ? 'patch.schedule' : 'patch.start';
        await audit.record(sql, { by, action, ...targetOf(id), after: plan });
        return { id };
      });
    },

    ...runActions(deps),
  };
}

function runActions({ database, data, clock, audit, bus }: PatchServiceDeps) {
  /** @param change returns the details for the audit log */
  async function act(
    { id, by, verb }: { readonly id: number; readonly by: Actor; readonly verb: string },
    change: (sql: Sql, run: CountedRun, nowMs: number) => Promise<object | undefined>,
  ): Promise<void> {
    await database.transaction(async (sql) => {
      await data.lockRuns(sql);
      const after = await change(sql, await requireRun(data, sql, id), clock.wallMs());
      await audit.record(sql, { by, action: `patch.${verb}`, ...targetOf(id), after });
    });
    bus.publish({ kind: 'alerts', what: 'outside', id: '' });
  }

  return {
    /** No installation, restart or reboot starts afterwards. A failed host stays out if it may be broken. */
    cancel: (id: number, by: Actor) =>
      act({ id, by, verb: 'cancel' }, async (sql, run, nowMs) => {
        const hosts = await data.listHosts(sql, id);
        // A schedule without further windows may still have an alert, and a retry may be running.
        const isOpen =
          (isSchedule(run) && run.state === 'done') ||
          hosts.some((one) => one.isRetrying && isInTurn(one.state));
        if ((run.state === 'done' || run.state === 'cancelled') && !isOpen)
          throw new AppError('CONFLICT', `Patch run ${id} is already ${run.state}.`);
        const reason = `Cancelled by ${by.user.name}.`;
        for (const host of hosts.filter(({ state, isOut }) => isOut || state === 'failed'))
          await data.updateHost(sql, { runId: id, nodeId: host.nodeId }, afterCancel(host, nowMs));
        const skipped = await data.skipWaitingHosts(sql, id, { reason, sinceMs: nowMs });
        await data.saveRun(sql, { ...run, state: 'cancelled', reason, changedMs: nowMs });
        return { skipped };
      }),

    resume: (id: number, by: Actor) =>
      act({ id, by, verb: 'resume' }, async (sql, run, nowMs) => {
        if (run.state !== 'stopped')
          throw new AppError(
            'CONFLICT',
            `Patch run ${id} is not stopped: it is ${run.state}.${run.state === 'running' ? ' If changes are paused or frozen, it continues when that ends.' : ''}`,
          );
        if (run.counts.failed !== undefined)
          throw new AppError('CONFLICT', 'Retry or release the failed hosts first.');
        await data.saveRun(sql, { ...run, state: 'running', reason: '', changedMs: nowMs });
        return undefined;
      }),

    /** Repeats a failed host's turn. The run continues if no other host has failed. */
    retry: (id: number, node: string, by: Actor) =>
      act({ id, by, verb: 'retry' }, async (sql, run, nowMs) => {
        const host = await requireFailed(data, sql, id, node);
        if (!host.isOut && run.state === 'cancelled')
          throw new AppError('CONFLICT', `Patch run ${id} is cancelled. Release the host.`);
        const state = host.isOut ? 'downloading' : 'waiting';
        await data.updateHost(sql, host, {
          state,
          attempt: host.attempt + 1,
          isRetrying: host.isOut,
          isAbandoned: false,
          nextStep: 'install',
          reason: '',
          sinceMs: nowMs,
        });
        if (run.state === 'stopped' && run.counts.failed === 1)
          await data.saveRun(sql, { ...run, state: 'running', reason: '', changedMs: nowMs });
        return { node: host.name };
      }),

    /** Ends a failed host's turn without verification. Waiting hosts need a resume. */
    release: (id: number, node: string, by: Actor) =>
      act({ id, by, verb: 'release' }, async (sql, run, nowMs) => {
        const host = await requireFailed(data, sql, id, node);
        await data.updateHost(sql, host, {
          state: host.isOut ? 'releasing' : 'skipped',
          isOut: false,
          sinceMs: nowMs,
        });
        // With no host waiting, there is nothing left to decide.
        const next =
          run.counts.waiting === undefined
            ? ({ state: 'running', reason: '' } as const)
            : { reason: 'Resume or cancel it.' };
        if (run.state === 'stopped' && run.counts.failed === 1)
          await data.saveRun(sql, { ...run, ...next, changedMs: nowMs });
        return { node: host.name };
      }),
  };
}

function afterCancel(host: StoredHostRow, nowMs: number): Partial<StoredHost> {
  if (host.state !== 'failed') return { isRetrying: false };
  if (!host.isOut) return { state: 'skipped' };
  const isHealthy = !host.isTouched || host.serving === 'verified';
  return isHealthy ? { state: 'releasing', isOut: false, sinceMs: nowMs } : {};
}

function checkPlan(plan: PatchPlan, preview: PatchPreview): void {
  const empty = emptyRunText(preview);
  if (empty !== undefined) throw new AppError('INVALID', empty);
  const single = preview.singleRoles.filter((role) => !plan.downtimeRoles.includes(role));
  if (single.length > 0) {
    const fix = 'Allow its downtime (--allow-downtime, or downtimeRoles), or leave its host out';
    throw new AppError('INVALID', `Role ${single.join(', ')} has only one member. ${fix}.`);
  }
}

/** A run that is done has its gaps as its reason. */
function isIncomplete(run: CountedRun): boolean {
  const { state, reason, counts } = run;
  if (isSchedule(run) || (state !== 'done' && state !== 'cancelled')) return false;
  return reason !== '' || (counts.skipped ?? counts.released) !== undefined;
}

function isUpdateSchedule({ state, plan }: PatchRun): boolean {
  return state === 'scheduled' && plan.updates.kind !== 'agent';
}

function nextMsOf({ state, plan, untilMs }: PatchRun, nowMs: number): number | null {
  if (state !== 'scheduled' || plan.window === null) return null;
  return readCalendar(plan.window).next(Math.max(nowMs, untilMs ?? 0))?.startMs ?? null;
}

function targetOf(id: number) {
  return { target: `patch-run:${id}`, targetName: `Patch run ${id}` };
}

async function requireRun(data: PatchData, sql: Sql, id: number): Promise<CountedRun> {
  const run = await data.findRun(sql, id);
  if (run === undefined) throw new AppError('NOT_FOUND', `Patch run ${id} not found.`);
  return run;
}

/** @param node an ID or a name */
async function requireHost(
  data: PatchData,
  sql: Sql,
  id: number,
  node: string,
): Promise<HostOfRun> {
  const named = (await data.listHosts(sql, id)).filter(({ nodeId, name }) =>
    [nodeId, name].includes(node),
  );
  if (named.length > 1)
    throw new AppError('INVALID', `Several hosts are named ${node}. Use the node ID.`);
  const host = await data.findHost(sql, id, named[0]?.nodeId ?? '');
  if (host === undefined)
    throw new AppError('NOT_FOUND', `Host ${node} not found in patch run ${id}.`);
  return host;
}

async function requireFailed(
  data: PatchData,
  sql: Sql,
  id: number,
  node: string,
): Promise<HostOfRun> {
  const host = await requireHost(data, sql, id, node);
  if (host.state === 'failed') return host;
  throw new AppError(
    'CONFLICT',
    `${host.name} has not failed in patch run ${id}. To stop its turn, cancel the run.`,
  );
}

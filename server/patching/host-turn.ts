import type { Clock } from '@/common/base/clock';
import { formatDuration } from '@/common/base/duration';
import { AppError, messageOf } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import type { PatchStatus, PatchStep, UpdateResult } from '@/common/fleet/patch';
import type { RoleMap } from '@/common/patching/patch-order';
import type { PatchHost, PatchRun, TurnPhase } from '@/common/patching/patch-run';
import { lacks } from '@/common/protocol/capabilities';
import type { Sql } from '@/server/db/database';
import { type HostClient, inBatches } from './host-client';
import type { PatchData } from './patch-data';
import { findRoleRisk } from './role-risk';
import type { TurnMaintenance } from './turn-maintenance';

export interface TurnDeps {
  readonly database: Sql;
  readonly data: PatchData;
  readonly clock: Clock;
  readonly hosts: HostClient;
  readonly maintenance: TurnMaintenance;
}

/** What a step reads. */
export interface TurnContext {
  readonly run: PatchRun;
  readonly host: PatchHost;
  readonly roles: RoleMap;
  /** The IDs of the nodes that are out of service in any run. */
  readonly out: ReadonlySet<string>;
  /** Why no host may leave service now. */
  readonly hold: string | undefined;
}

export type HostChange = Partial<PatchHost>;

type Step = TurnContext & { readonly status: PatchStatus };

const INSTALLING = { state: 'installing', isTouched: true } as const;
const RETRIED = ['UNREACHABLE', 'BUSY'];

/**
 * One phase of one host's turn. Every step first reads the host's own record, so a server can
 * resume after any interruption. Only the timers are in memory: a restart begins them again, and
 * no timeout ever releases a turn.
 */
export class TurnPhaseRunner {
  readonly #deps: TurnDeps;
  /** When the phase or its job began. */
  #startedMs: number;
  /** When the current wait began. */
  #waitingMs: number;
  #hasBegun = false;
  #syncedMs: number | undefined;
  readonly #synced = new Set<string>();

  constructor(deps: TurnDeps) {
    this.#deps = deps;
    this.#startedMs = deps.clock.nowMs();
    this.#waitingMs = this.#startedMs;
  }

  /** @returns the changes to store */
  async advance(context: TurnContext): Promise<HostChange> {
    const { run, host } = context;
    const isOver = run.untilMs !== null && this.#deps.clock.wallMs() >= run.untilMs;
    // A host that is still in service steps back, and downloads again if the run continues.
    if (!host.isOut && host.state !== 'releasing' && (run.state !== 'running' || isOver))
      return { state: 'waiting', attempt: host.attempt + 1 };
    const phases: Record<TurnPhase | 'releasing', (step: Step) => Promise<HostChange>> = {
      downloading: (step) => this.#download(step),
      'checking-roles': (step) => this.#checkRoles(step),
      draining: (step) => this.#drain(step),
      installing: (step) => this.#install(step),
      rebooting: (step) => this.#reboot(step),
      verifying: async (step) => this.#verify(step),
      returning: (step) => this.#return(step),
      releasing: (step) => this.#release(step),
    };
    try {
      const verify = host.state === 'verifying' ? run.plan.ignore : undefined;
      const status = await this.#deps.hosts.status(host.nodeId, verify);
      if (host.bootId !== '' && host.bootId !== status.bootId)
        return { bootId: status.bootId, needsReboot: false, wasRebooted: true };
      const { install, upgrade } = status.refusals;
      const refusal = run.plan.updates.kind === 'agent' ? upgrade : install;
      if (refusal !== '') throw new AppError('FORBIDDEN', refusal);
      return await phases[host.state as TurnPhase]({ ...context, status });
    } catch (error) {
      if (!AppError.is(error)) throw error;
      return this.#afterError(context, error);
    }
  }

  #afterError(context: TurnContext, { code, message }: AppError): HostChange {
    const { state } = context.host;
    if (code === 'NOT_FOUND')
      return {
        state: state === 'releasing' ? 'released' : 'failed',
        reason: 'The node was removed.',
      };
    if (state === 'releasing')
      return RETRIED.includes(code) ? { reason: message } : { state: 'released', reason: message };
    if (!RETRIED.includes(code)) return { state: 'failed', reason: message };
    if (state !== 'rebooting' || code !== 'UNREACHABLE') return this.#wait(context, message);
    return this.#wait(
      context,
      'The host has not come back from its reboot.',
      'Waiting for the host to restart.',
    );
  }

  async #download(step: Step): Promise<HostChange> {
    const { run, host, status } = step;
    const { updates } = run.plan;
    if (updates.kind === 'agent') {
      const isCurrent = status.version === updates.version && !host.isOut;
      return isCurrent
        ? { state: 'current', reason: `Already at ${status.version}.` }
        : { state: 'checking-roles' };
    }
    return this.#job(
      step,
      { do: 'download', job: jobId(step, 'download'), updates },
      async (result) => {
        const needsReboot = host.needsReboot || result.rebootReasons.length > 0;
        const hasWork = result.outcome !== 'current' || reboots(step, needsReboot);
        if (hasWork || host.isOut) return { state: 'checking-roles' };
        await this.#perform(step, { do: 'end' });
        return { state: 'current', needsReboot, reason: withReboot(result.message, needsReboot) };
      },
    );
  }

  async #checkRoles(step: Step): Promise<HostChange> {
    const { host, roles } = step;
    const own = host.isOut ? host.roles : roles.rolesOf(host.nodeId);
    return (await this.#delay(step)) ?? { state: 'draining', isOut: true, roles: own };
  }

  /** Checked again before each change, because a peer may fail at any point of a turn. */
  async #delay(step: Step): Promise<HostChange | undefined> {
    if (isPaused(step)) return this.#paused(step);
    const risk = await findRoleRisk(step, this.#deps.hosts);
    return risk === undefined ? undefined : this.#wait(step, risk);
  }

  async #drain(step: Step): Promise<HostChange> {
    const { run, host, status } = step;
    const { clock, maintenance, hosts } = this.#deps;
    const drain = run.plan.updates.kind !== 'agent';
    if (isPaused(step)) return this.#paused(step);
    if (!host.isTouched && (await findRoleRisk(step, hosts)) !== undefined) {
      // The role needs this host, which is still unchanged.
      await this.#perform(step, { do: 'end' });
      return { state: 'checking-roles', isOut: false, attempt: host.attempt + 1 };
    }
    if (!this.#hasBegun) {
      await maintenance.start(run, host);
      await this.#perform(step, { do: 'begin', drain });
      this.#hasBegun = true;
    }
    if (!drain || !status.isGossiping) return INSTALLING;
    const unsynced = await this.#sync(step, true);
    if (unsynced !== undefined) return this.#wait(step, unsynced);
    this.#syncedMs ??= clock.nowMs();
    if (clock.nowMs() - this.#syncedMs >= run.plan.drainMs) return INSTALLING;
    return { reason: `Waiting ${formatDuration(run.plan.drainMs)} for connections to end.` };
  }

  #install(step: Step): Promise<HostChange> {
    const { run, host, status } = step;
    const { updates, reboot } = run.plan;
    const job = jobId(step, 'install');
    const start: PatchStep =
      updates.kind === 'agent'
        ? { do: 'upgrade-agent', job, version: updates.version }
        : { do: 'install', job, updates };
    return this.#job(step, start, async (result) => {
      const isDue = reboot === 'always' && (!host.wasRebooted || result.outcome === 'updated');
      const needsReboot = host.needsReboot || result.rebootReasons.length > 0;
      const isRebooting = (isDue || needsReboot) && reboots(step, needsReboot);
      return {
        state: isRebooting ? 'rebooting' : 'verifying',
        needsReboot: needsReboot || isRebooting,
        bootId: status.bootId,
      };
    });
  }

  async #reboot(step: Step): Promise<HostChange> {
    const { host, status } = step;
    if (!host.needsReboot) return { state: 'verifying' };
    const job = jobId(step, 'reboot');
    if (status.turn?.job?.id !== job) {
      const delay = await this.#delay(step);
      if (delay !== undefined) return delay;
      await this.#perform(step, { do: 'reboot', job, bootId: host.bootId });
      this.#waitingMs = this.#deps.clock.nowMs();
    }
    const output = status.turn?.job?.id === job ? status.turn.job.output.trim().slice(-300) : '';
    return this.#wait(
      step,
      `The host has not rebooted. ${output}`.trim(),
      'Waiting for the host to restart.',
    );
  }

  #verify(step: Step): HostChange {
    const { run, status } = step;
    if (status.turn?.id !== turnId(step))
      return { state: 'failed', reason: 'The host was returned to service during its turn.' };
    if (status.health === null)
      return this.#wait(step, 'Its checks did not finish.', 'Running its checks.');
    const { problems, healthyMs } = status.health;
    if (problems.length > 0)
      return this.#wait(step, `Not healthy: ${problems.slice(0, 3).join('; ')}`);
    if (healthyMs >= run.plan.holdMs) return { state: 'returning' };
    return { reason: `Healthy. Watching it for ${formatDuration(run.plan.holdMs)}.` };
  }

  async #return(step: Step): Promise<HostChange> {
    const { run, host, status } = step;
    if (status.turn?.id === turnId(step)) await this.#perform(step, { do: 'end' });
    const wasDrained = run.plan.updates.kind !== 'agent' && status.isGossiping;
    const unsynced = wasDrained ? await this.#sync(step, false) : undefined;
    if (unsynced !== undefined) return this.#wait(step, unsynced);
    const { packages, wasRebooted, needsReboot } = host;
    const count = `Updated ${formatPlural(packages.length, 'package')}`;
    const what = run.plan.updates.kind === 'agent' ? `Upgraded to ${status.version}` : count;
    return {
      state: packages.length > 0 || wasRebooted ? 'updated' : 'current',
      isOut: false,
      reason: withReboot(`${what}${wasRebooted ? ' and rebooted' : ''}.`, needsReboot),
    };
  }

  async #release(step: Step): Promise<HostChange> {
    await this.#perform(step, { do: 'end' });
    // Generators also run on their own schedule, so the release does not wait for them for ever.
    if (step.status.isGossiping && this.#elapsedMs(this.#startedMs) < step.run.plan.timeoutMs) {
      const unsynced = await this.#sync(step, false);
      if (unsynced !== undefined) return { reason: unsynced };
    }
    return { state: 'released', reason: 'Returned to service without verification.' };
  }

  /** Starts a job unless the host knows it, and follows it to its result. */
  async #job(
    step: Step,
    start: Extract<PatchStep, { job: string }>,
    onSuccess: (result: UpdateResult) => Promise<HostChange>,
  ): Promise<HostChange> {
    const { run, host, status } = step;
    const job = status.turn?.id === turnId(step) ? status.turn.job : null;
    if (job?.id !== start.job) return this.#startJob(step, start);
    const { result, output } = job;
    if (result === null) {
      const { installTimeoutMs } = run.plan;
      this.#waitingMs = this.#deps.clock.nowMs();
      if (this.#elapsedMs(this.#startedMs) < installTimeoutMs) return { output, reason: '' };
      const reason = `The update is still running after ${formatDuration(installTimeoutMs)}. It was not interrupted.`;
      return { state: 'failed', reason, output };
    }
    const changed = start.do === 'download' ? [] : result.packages;
    const packages = [
      ...host.packages.filter(({ name }) => !changed.some((one) => one.name === name)),
      ...changed,
    ];
    if (result.outcome !== 'failed')
      return { packages, output, absent: result.absent ?? [], ...(await onSuccess(result)) };
    const needsReboot = host.needsReboot || result.rebootReasons.length > 0;
    return { state: 'failed', reason: result.message, packages, output, needsReboot };
  }

  async #startJob(step: Step, start: PatchStep): Promise<HostChange> {
    if (isPaused(step)) return this.#paused(step);
    const delay = start.do === 'download' ? undefined : await this.#delay(step);
    if (delay !== undefined) return delay;
    await this.#perform(step, start);
    this.#startedMs = this.#deps.clock.nowMs();
    return { reason: '' };
  }

  /** @returns what the generated files of the fleet still wait for */
  async #sync({ run, host }: Step, isDraining: boolean): Promise<string | undefined> {
    const { database, data, hosts } = this.#deps;
    const about = { nodeId: host.nodeId, isDraining, ignore: run.plan.ignore };
    const nodes = (await data.findGeneratorNodes(database)).filter(
      ({ id, capabilities, isGone }) =>
        !isGone && !lacks(capabilities, 'patching') && !this.#synced.has(id),
    );
    let unsynced: string | undefined;
    await inBatches(nodes, async ({ id, name }) => {
      const reason = await hosts.syncGenerators(id, about).catch(messageOf);
      if (reason === '') this.#synced.add(id);
      else unsynced ??= `Waiting for the generated files on ${name}: ${reason.slice(0, 400)}`;
    });
    return unsynced;
  }

  #perform(context: TurnContext, step: PatchStep): Promise<void> {
    const { run, host } = context;
    const task = { kind: 'patch', turn: turnId(context), step } as const;
    const by = `${run.author} (patch run ${run.id})`;
    return this.#deps.hosts.perform({ id: host.nodeId, name: host.name }, task, by);
  }

  /** A pause of the fleet has no timeout. One of a single host would stall the run unnoticed. */
  #paused(step: Step): HostChange {
    if (step.hold === undefined) return this.#wait(step, `On this host, ${step.status.pause}.`);
    this.#waitingMs = this.#deps.clock.nowMs();
    return { reason: `${step.hold}.` };
  }

  /** @param progress shown instead of the reason until the timeout */
  #wait({ run }: TurnContext, reason: string, progress = reason): HostChange {
    const { timeoutMs } = run.plan;
    if (this.#elapsedMs(this.#waitingMs) < timeoutMs) return { reason: progress };
    return {
      state: 'failed',
      reason: `${reason.replace(/\.?$/, '.')} Gave up after ${formatDuration(timeoutMs)}.`,
    };
  }

  #elapsedMs(sinceMs: number): number {
    return this.#deps.clock.nowMs() - sinceMs;
  }
}

/** Includes the time, because a restored database may issue a run's number again. */
function turnId({ run }: TurnContext): string {
  return `${run.id}-${Math.round(run.createdMs).toString(36)}`;
}

function jobId(context: TurnContext, name: string): string {
  return `${turnId(context)}-${context.host.attempt}-${name}`;
}

function isPaused({ hold, status }: Step): boolean {
  return hold !== undefined || status.pause !== '';
}

function reboots({ run: { plan }, status }: Step, needsReboot: boolean): boolean {
  if (plan.updates.kind === 'agent' || status.refusals.reboot !== '') return false;
  return plan.reboot === 'always' || (plan.reboot === 'if-needed' && needsReboot);
}

function withReboot(text: string, needsReboot: boolean): string {
  return needsReboot ? `${text} It still needs a reboot.` : text;
}

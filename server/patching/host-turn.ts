import { formatDuration } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import type { PatchStep, UpdateResult } from '@/common/fleet/patch';
import { haltOf } from '@/common/patching/patch-halt';
import { isInTurn, type TurnPhase } from '@/common/patching/patch-run';
import { findRoleRisk } from './role-risk';
import {
  drains,
  type HostChange,
  hasTurn,
  jobId,
  perform,
  phaseJob,
  type Step,
  type TurnContext,
  type TurnDeps,
} from './turn-context';
import { TurnDrain, VERIFIED } from './turn-drain';
import {
  afterInstall,
  findingsOf,
  hasWork,
  outcomeOf,
  withGaps,
  withoutUnapplied,
} from './turn-result';

/** Why a host may not be changed now. */
interface Delay {
  readonly reason: string;
  /** An operator ends it, so it has no timeout. */
  readonly isOpenEnded: boolean;
}

type Phase = TurnPhase | 'releasing' | 'failed';

const RETRIED = ['UNREACHABLE', 'BUSY'];
const REMOVED = 'The node was removed.';
const RESTARTING = 'Waiting for the host to restart.';

/**
 * One phase of one host's turn. Every step first reads the host's own record, so a server can
 * resume after any interruption. Only the timers are in memory: a restart begins them again, and
 * no timeout ever releases a turn.
 *
 * A host that may not continue waits in service: an unchanged one gives up its turn through
 * `returning`, and a changed one keeps it in `checking-roles`.
 */
export class TurnPhaseRunner {
  readonly #deps: TurnDeps;
  readonly #drain: TurnDrain;
  /** When the phase or its job began. */
  #startedMs: number;
  /** When the current wait began. */
  #waitingMs: number;
  #hasBegun = false;
  #syncedMs: number | undefined;

  constructor(deps: TurnDeps) {
    this.#deps = deps;
    this.#drain = new TurnDrain(deps);
    this.#startedMs = deps.clock.nowMs();
    this.#waitingMs = this.#startedMs;
  }

  /** @returns the changes to store */
  async advance(context: TurnContext): Promise<HostChange> {
    const { run, host } = context;
    // A host that is still in service steps back, and downloads again if the run continues.
    if (!host.isOut && isInTurn(host.state) && haltOf(run, host, this.#deps.clock.wallMs()))
      return { state: 'waiting', attempt: host.attempt + 1 };
    const isBeforeDrain = host.state === 'downloading' || host.state === 'checking-roles';
    if (host.isOut && !host.isTouched && isBeforeDrain) return { state: 'returning' };
    try {
      const verify = this.#needsHealth(context) ? run.plan.ignore : undefined;
      const status = await this.#deps.hosts.status(host.nodeId, verify);
      return await this.#step({ ...context, status });
    } catch (error) {
      if (!AppError.is(error)) throw error;
      return this.#afterError(context, error);
    }
  }

  /** Verification runs the host's checks every few seconds, so a long wait must not ask for it. */
  #needsHealth(context: TurnContext): boolean {
    const { state, serving } = context.host;
    if (state === 'verifying') return true;
    if (!isChanged(context) || serving === 'verified') return false;
    if (state === 'failed') return !serving && this.#drain.isWanted;
    return state === 'downloading' || state === 'checking-roles';
  }

  async #step(step: Step): Promise<HostChange> {
    const { host, status } = step;
    const observed = observe(step);
    if (observed !== undefined) return observed;
    const phase = host.state as Phase;
    // The return to service needs no permission.
    const isEnding = phase === 'returning' || phase === 'releasing';
    const refusal = drains(step) ? status.refusals.install : status.refusals.upgrade;
    if (refusal !== '' && !isEnding && phase !== 'failed') throw new AppError('FORBIDDEN', refusal);
    if (isChanged(step) && !isEnding && phase !== 'draining') {
      const change = await this.#drain.follow(step);
      if (change !== undefined) return change;
    }
    const phases: Record<Phase, () => Promise<HostChange>> = {
      downloading: () => this.#download(step),
      'checking-roles': () => this.#checkRoles(step),
      draining: () => this.#leave(step),
      installing: () => this.#install(step),
      rebooting: () => this.#reboot(step),
      verifying: async () => this.#verify(step),
      returning: () => this.#return(step),
      releasing: () => this.#release(step),
      failed: () => this.#afterFailure(step),
    };
    return phases[phase]();
  }

  #afterError(context: TurnContext, error: AppError): HostChange {
    const { code, message } = error;
    const { state } = context.host;
    if (state === 'failed') return {};
    if (state === 'releasing') return this.#afterReleaseError(context, error);
    if (code === 'NOT_FOUND') return { state: 'failed', reason: REMOVED };
    if (!RETRIED.includes(code)) return { state: 'failed', reason: message };
    if (state !== 'rebooting' || code !== 'UNREACHABLE') return this.#wait(context, message);
    return this.#wait(context, 'The host has not come back from its reboot.', RESTARTING);
  }

  #afterReleaseError(context: TurnContext, { code, message }: AppError): HostChange {
    if (!RETRIED.includes(code))
      return { state: 'released', reason: code === 'NOT_FOUND' ? REMOVED : message };
    // An unreachable host has its own alert. One that stays drained needs the run's.
    if (code === 'UNREACHABLE') this.#restartWait();
    const change = this.#wait(context, message);
    return change.state === 'failed' ? { ...change, isOut: true } : change;
  }

  async #download(step: Step): Promise<HostChange> {
    const { run, host } = step;
    const { updates } = run.plan;
    if (updates.kind === 'agent') return { state: 'checking-roles' };
    if (phaseJob(step) === undefined) {
      if (this.#halt(step)?.isFinal) return { state: 'checking-roles' };
      const pause = pauseOf(step);
      if (pause !== undefined) return this.#waitInService(step, pause);
      await this.#perform(step, { do: 'download', job: jobId(step), updates });
      return this.#jobStarted();
    }
    return this.#follow(step, async (result) => {
      const needsReboot = host.needsReboot || result.rebootReasons.length > 0;
      if (host.isOut || hasWork(step, result, needsReboot)) return { state: 'checking-roles' };
      await this.#perform(step, { do: 'end' });
      const reason = withGaps(withoutUnapplied(result), { ...result, needsReboot });
      return { state: 'current', needsReboot, reason };
    });
  }

  async #checkRoles(step: Step): Promise<HostChange> {
    const { host, roles } = step;
    const { nextStep = 'install' } = host;
    // The host has rebooted meanwhile.
    const isDone =
      nextStep === 'reboot' ? !host.needsReboot : nextStep === 'restart' && !host.stale?.length;
    if (isDone || this.#halt(step)?.isFinal)
      return { state: 'verifying', isAbandoned: nextStep === 'install' };
    const delay = await this.#findDelay(step);
    if (delay !== undefined) return this.#waitInService(step, delay);
    if (!host.isOut) return { state: 'draining', isOut: true, roles: roles.rolesOf(host.nodeId) };
    // The maintenance of an attempt cannot start twice.
    return { state: 'draining', attempt: host.attempt + (host.mustDrain ? 1 : 0) };
  }

  /** Checked again before each change, because a peer may fail at any point of a turn. */
  async #findDelay(step: Step): Promise<Delay | undefined> {
    const halt = this.#halt(step);
    if (halt !== undefined) return { reason: halt.reason, isOpenEnded: true };
    const pause = pauseOf(step);
    if (pause !== undefined) return pause;
    const risk = await findRoleRisk(step, this.#deps.hosts);
    return risk === undefined ? undefined : { reason: risk, isOpenEnded: false };
  }

  /** Only a host that is in service may wait without a timeout. */
  async #waitInService(step: Step, { reason, isOpenEnded }: Delay): Promise<HostChange> {
    const { host } = step;
    if (isChanged(step) && host.serving !== 'verified') return this.#verifyForWait(step, reason);
    const unsynced = host.serving ? await this.#drain.sync(step, false) : undefined;
    if (unsynced !== undefined) return this.#wait(step, unsynced);
    if (isOpenEnded) this.#restartWait();
    return this.#wait(step, reason);
  }

  #verifyForWait(step: Step, reason: string): HostChange {
    const { run, status } = step;
    // Its owner has returned it, so there is no baseline to compare with.
    if (!hasTurn(step)) return VERIFIED;
    if (status.health === null) return this.#wait(step, reason);
    const { problems, healthyMs } = status.health;
    if (problems.length > 0) return this.#wait(step, `${reason} ${problemsText(problems)}`);
    return healthyMs >= run.plan.holdMs ? VERIFIED : { reason };
  }

  async #leave(step: Step): Promise<HostChange> {
    const { run, host, status } = step;
    const { clock, maintenance } = this.#deps;
    if ((await this.#findDelay(step)) !== undefined) return stepBack(step);
    if (!this.#hasBegun) {
      await maintenance.start(run, host);
      await this.#perform(step, { do: 'begin', drain: drains(step) });
      this.#hasBegun = true;
    }
    if (host.serving) return { serving: null };
    const next = { state: host.nextStep === 'reboot' ? 'rebooting' : 'installing' } as const;
    if (!drains(step) || !status.isGossiping) return { ...next, mustDrain: false };
    const unsynced = await this.#drain.sync(step, true);
    if (unsynced !== undefined) return this.#wait(step, unsynced);
    this.#syncedMs ??= clock.nowMs();
    if (this.#elapsedMs(this.#syncedMs) >= run.plan.drainMs) return { ...next, mustDrain: false };
    return { reason: `Waiting ${formatDuration(run.plan.drainMs)} for connections to end.` };
  }

  /** The restart is a job of its own, so that whatever stops a reboot also stops it. */
  async #install(step: Step): Promise<HostChange> {
    const { updates } = step.run.plan;
    if (phaseJob(step) !== undefined)
      return this.#follow(step, async (result) => afterInstall(step, result));
    const job = jobId(step);
    const restart = step.host.nextStep === 'restart' && { restart: true as const };
    return this.#disrupt(
      step,
      updates.kind === 'agent'
        ? { do: 'upgrade-agent', job, version: updates.version }
        : { do: 'install', job, updates, ...restart },
    );
  }

  async #reboot(step: Step): Promise<HostChange> {
    const { needsReboot, bootId } = step.host;
    if (!needsReboot) return { state: 'verifying' };
    const job = phaseJob(step);
    if (job === undefined) return this.#disrupt(step, { do: 'reboot', job: jobId(step), bootId });
    const output = job.output.trim().slice(-300);
    return this.#wait(step, `The host has not rebooted. ${output}`.trim(), RESTARTING);
  }

  /** The only way to an installation, a restart or a reboot. */
  async #disrupt(step: Step, start: PatchStep): Promise<HostChange> {
    if (step.host.mustDrain || (await this.#findDelay(step)) !== undefined) return stepBack(step);
    if (!(await step.commit())) return {};
    await this.#perform(step, start);
    return this.#jobStarted();
  }

  #verify(step: Step): HostChange {
    const { run, host, status } = step;
    if (!hasTurn(step))
      return host.serving === 'verified'
        ? { state: 'returning' }
        : { state: 'failed', reason: 'The host was returned to service during its turn.' };
    if (status.health === null)
      return this.#wait(step, 'Its checks did not finish.', 'Running its checks.');
    const { problems, healthyMs } = status.health;
    if (problems.length > 0) return this.#wait(step, problemsText(problems));
    // A reboot may not have helped.
    const needsReboot = host.needsReboot || (drains(step) && status.health.needsReboot === true);
    if (healthyMs >= run.plan.holdMs) return { state: 'returning', needsReboot };
    return { reason: `Healthy. Watching it for ${formatDuration(run.plan.holdMs)}.` };
  }

  async #return(step: Step): Promise<HostChange> {
    const { host } = step;
    const unsynced = await this.#end(step);
    if (unsynced !== undefined) return { ...this.#wait(step, unsynced), ...VERIFIED };
    const back = { isOut: false, serving: null, mustDrain: false, isRetrying: false };
    if (!host.isTouched) return { ...back, state: 'waiting', attempt: host.attempt + 1 };
    return { ...back, ...outcomeOf(step) };
  }

  async #release(step: Step): Promise<HostChange> {
    const { run, host } = step;
    const unsynced = await this.#end(step);
    // Generators also run on their own schedule, so the release does not wait for them for ever.
    if (unsynced !== undefined && this.#elapsedMs(this.#startedMs) < run.plan.timeoutMs)
      return { reason: unsynced };
    const isHealthy = !host.isTouched || host.serving === 'verified';
    const reason = `Returned to service${isHealthy ? '' : ' without verification'}.`;
    return { state: 'released', reason, serving: null };
  }

  /** A failure before any change is no reason to stay drained. */
  async #afterFailure(step: Step): Promise<HostChange> {
    if (step.host.isTouched) return {};
    const isSynced = (await this.#end(step)) === undefined;
    const isOver = isSynced || this.#elapsedMs(this.#startedMs) >= step.run.plan.timeoutMs;
    return isOver ? { isOut: false, serving: null, mustDrain: false } : {};
  }

  /** @returns what the generated files still wait for */
  async #end(step: Step): Promise<string | undefined> {
    if (hasTurn(step)) await this.#perform(step, { do: 'end' });
    return this.#drain.sync(step, false);
  }

  /** Follows the phase's job to its result. Nothing interrupts it. */
  async #follow(
    step: Step,
    onSuccess: (result: UpdateResult) => Promise<HostChange>,
  ): Promise<HostChange> {
    const { run, host } = step;
    const { result = null, output = '' } = phaseJob(step) ?? {};
    if (result === null) {
      const { installTimeoutMs } = run.plan;
      this.#restartWait();
      if (this.#elapsedMs(this.#startedMs) < installTimeoutMs) return { output, reason: '' };
      const reason = `The update is still running after ${formatDuration(installTimeoutMs)}. It was not interrupted.`;
      return { state: 'failed', reason, output };
    }
    const findings = findingsOf(host, result, output);
    if (result.outcome !== 'failed') return { ...findings, ...(await onSuccess(result)) };
    const needsReboot = host.needsReboot || result.rebootReasons.length > 0;
    return { ...findings, state: 'failed', reason: result.message, needsReboot };
  }

  #jobStarted(): HostChange {
    this.#startedMs = this.#deps.clock.nowMs();
    this.#restartWait();
    return { reason: '' };
  }

  #halt({ run, host }: TurnContext) {
    return haltOf(run, host, this.#deps.clock.wallMs());
  }

  #perform(context: TurnContext, step: PatchStep): Promise<void> {
    return perform(this.#deps.hosts, context, step);
  }

  #restartWait(): void {
    this.#waitingMs = this.#deps.clock.nowMs();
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

/** What the host's status decides, whatever the phase. */
function observe({ run: { plan }, host, status }: Step): HostChange | undefined {
  if (host.bootId !== '' && host.bootId !== status.bootId) {
    const stale = host.stale && { stale: [] };
    return { bootId: status.bootId, needsReboot: false, wasRebooted: true, ...stale };
  }
  // A host that has the version needs no permission to upgrade.
  const isCurrent = plan.updates.kind === 'agent' && plan.updates.version === status.version;
  return isCurrent && !host.isOut && host.state === 'downloading'
    ? { state: 'current', reason: `Already at ${status.version}.` }
    : undefined;
}

/** Whether the host has left service and may have been changed since. */
function isChanged(context: TurnContext): boolean {
  return context.host.isOut && context.host.isTouched === true && drains(context);
}

function stepBack({ host }: TurnContext): HostChange {
  if (!host.isTouched) return { state: 'returning' };
  return { state: 'checking-roles', ...(host.state === 'rebooting' && { nextStep: 'reboot' }) };
}

/** A pause of the fleet has no timeout. One of a single host would stall the run unnoticed. */
function pauseOf({ hold, status }: Step): Delay | undefined {
  if (hold !== undefined) return { reason: `${hold}.`, isOpenEnded: true };
  if (status.pause === '') return undefined;
  return { reason: `On this host, ${status.pause}.`, isOpenEnded: false };
}

function problemsText(problems: readonly string[]): string {
  return `Not healthy: ${problems.slice(0, 3).join('; ')}`;
}

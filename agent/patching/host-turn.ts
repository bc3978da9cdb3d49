import { existsSync } from 'node:fs';
import { z } from 'zod';
import type { AgentConfig } from '@/agent/config/config';
import { environmentVariables } from '@/agent/platform/env';
import type { Monitoring } from '@/agent/runtime/monitoring';
import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { clipped } from '@/common/base/text';
import {
  PATCH_LIMITS,
  type PatchJob,
  type PatchStatus,
  type PatchStep,
  type PatchTask,
  type UpdateResult,
  type UpdateSelection,
  updateResult,
} from '@/common/fleet/patch';
import { baselineOf } from './health-baseline';
import { HealthWatch, type HealthWatchDeps, healthNow } from './health-watch';
import { hostRefusals } from './host-refusals';
import { createJobLauncher, type JobLauncher, type JobState, opsbroCommand } from './job-launcher';
import { patchDirectory, type StoredTurn, type TurnStore } from './turn-store';

export interface HostTurnDeps extends HealthWatchDeps {
  readonly config: AgentConfig;
  readonly configPath?: string | undefined;
  readonly version: string;
  readonly bootId: string;
  readonly store: TurnStore;
  readonly monitoring: HealthWatchDeps['monitoring'] & Pick<Monitoring, 'enforcement'>;
  isGossiping(): boolean;
  onDrainChanged(): void;
  /** Detects the package manager. Default: the file system. */
  readonly exists?: (path: string) => boolean;
  readonly launcher?: JobLauncher | undefined;
}

type JobStep = Extract<PatchStep, { job: string }>;

/** A job records its process within this time. */
const START_MS_MAX = 60_000;
/** Lets the response reach the server. */
const REBOOT = ['sh', '-c', 'sleep 2; exec reboot'];
const INTERRUPTED = 'Check the host, then retry. An agent upgrade rolls back by itself.';

/** The output of `opsbro agent upgrade --json`. */
const upgradeResult = z
  .object({ outcome: z.string(), from: z.string(), to: z.string(), message: z.string() })
  .transform(({ outcome, from, to, message }): UpdateResult => {
    const result = failure(message);
    if (outcome === 'current') return { ...result, outcome };
    if (outcome !== 'upgraded') return result;
    return { ...result, outcome: 'updated', packages: [{ name: 'OpsBro agent', from, to }] };
  });

/** Performs the steps of a patch run on this host, and reports on them. */
export class HostTurn {
  readonly #deps: HostTurnDeps;
  readonly #launcher: JobLauncher;
  #watch: HealthWatch | undefined;
  #failedJobId: string | undefined;

  constructor(deps: HostTurnDeps) {
    const directory = patchDirectory(deps.config.dataDirectory);
    this.#deps = deps;
    this.#launcher = deps.launcher ?? createJobLauncher({ clock: deps.clock, directory });
  }

  /** @param verify also verifies the host's health, except for these names */
  status(verify?: readonly string[]): PatchStatus {
    const { config, version, bootId, store, monitoring } = this.#deps;
    const { turn } = store;
    const job = this.#job();
    // A turn that fails does not end, and its refresh may have failed.
    if (job?.result?.outcome === 'failed' && job.id !== this.#failedJobId) {
      this.#failedJobId = job.id;
      this.#collect();
    }
    const baseline = verify === undefined || job?.result === null ? undefined : turn?.baseline;
    if (baseline) this.#watch ??= new HealthWatch(this.#deps, baseline);
    const health = baseline && this.#watch?.look(verify ?? []);
    return {
      refusals: hostRefusals(config, this.#deps.exists),
      upgradeKeys: [...config.upgrades.keys],
      pause: clipped(monitoring.enforcement.pause.reason() ?? '', PATCH_LIMITS.messageLength),
      bootId,
      version,
      isGossiping: this.#deps.isGossiping(),
      isDraining: turn?.isDraining ?? false,
      turn: turn === undefined ? null : { id: turn.id, job },
      health: health ? { ...health, needsReboot: this.#needsReboot() } : null,
    };
  }

  /** @throws {AppError} FORBIDDEN without permission; BUSY if it should be requested again later */
  async perform({ turn: id, step }: PatchTask): Promise<void> {
    const { store } = this.#deps;
    const own = store.turn?.id === id ? store.turn : undefined;
    if (step.do === 'end') return own && this.end();
    if (step.do === 'rejoin') return own && this.#rejoin();
    if ('job' in step && own?.job?.id === step.job) return;
    this.#permit(step);
    // A host that rejoined during an update may leave again before the update ends.
    if (step.do !== 'begin' || !own?.baseline) this.#requireIdle();
    // A host that an earlier run left out of service stays out until this turn ends.
    const turn = own ?? {
      baseline: null,
      isDraining: false,
      ...store.turn,
      version: 1,
      id,
      job: null,
    };
    this.#watch = undefined;
    if (step.do === 'begin') this.#begin(turn, step.drain);
    else await this.#start(turn, step);
  }

  /** Returns the host to service. @throws {AppError} BUSY during an update */
  end(): void {
    const { store } = this.#deps;
    this.#requireIdle();
    store.clear();
    this.#watch = undefined;
    this.#deps.onDrainChanged();
    this.#collect();
  }

  #collect(): void {
    const { runner } = this.#deps;
    for (const name of ['package_updates', 'packages', 'reboot', 'stale_programs'])
      if (runner.has(name)) runner.runNow(name).catch(() => undefined);
  }

  /** The verification has just run this check. A host may have booted its old kernel. */
  #needsReboot(): boolean {
    return this.#deps.monitoring.checks
      .reports()
      .filter(({ applies, traits }) => applies && traits?.resolvedBy === 'reboot')
      .some((check) => (check.soft ?? check).state === 'warning');
  }

  #rejoin(): void {
    this.#deps.store.endDrain();
    this.#watch = undefined;
    this.#deps.onDrainChanged();
  }

  #permit(step: Exclude<PatchStep, { do: 'end' | 'rejoin' }>): void {
    const { install, reboot, upgrade } = hostRefusals(this.#deps.config, this.#deps.exists);
    const isUpgrade = step.do === 'upgrade-agent' || (step.do === 'begin' && !step.drain);
    const refusal = step.do === 'reboot' ? reboot : isUpgrade ? upgrade : install;
    if (refusal !== '') throw new AppError('FORBIDDEN', refusal);
    const pause = this.#deps.monitoring.enforcement.pause.reason();
    if (pause !== undefined) throw new AppError('BUSY', `On this host, ${pause}.`);
    const busy = step.do === 'reboot' ? this.#launcher.busyProgram() : undefined;
    if (busy !== undefined) throw new AppError('BUSY', `The reboot waits for ${busy} to finish.`);
  }

  #requireIdle(): void {
    if (this.#job()?.result === null)
      throw new AppError('BUSY', 'An update is still running on this host.');
  }

  #begin(turn: StoredTurn, drain: boolean): void {
    const { store, monitoring } = this.#deps;
    const baseline = turn.baseline ?? baselineOf(healthNow(monitoring));
    store.save({ ...turn, baseline, isDraining: turn.isDraining || drain });
    this.#deps.onDrainChanged();
  }

  async #start(turn: StoredTurn, step: JobStep): Promise<void> {
    const { store, bootId, clock } = this.#deps;
    if (step.do === 'reboot' && step.bootId !== bootId) return;
    if (step.do !== 'download' && turn.baseline === null)
      throw new AppError('CONFLICT', 'The host was returned to service during its turn.');
    store.save({ ...turn, job: { id: step.job, bootId, startedMs: clock.wallMs() } });
    try {
      await this.#launcher.start(step.job, this.#command(step));
    } catch (error) {
      store.save(turn);
      throw error;
    }
  }

  #command(step: JobStep): readonly string[] {
    if (step.do === 'reboot') return REBOOT;
    const { config, configPath = '' } = this.#deps;
    const program = opsbroCommand();
    const options = ['--json', '--data', config.dataDirectory];
    if (step.do === 'upgrade-agent') {
      // The download needs the same trust as the agent's connection.
      const trust = [
        'env',
        `NODE_EXTRA_CA_CERTS=${environmentVariables().NODE_EXTRA_CA_CERTS ?? ''}`,
      ];
      return [...trust, ...program, 'agent', 'upgrade', ...options, '--to', step.version];
    }
    if (existsSync(configPath)) options.push('--config', configPath);
    options.push(step.do === 'download' ? '--download-only' : '--skip-refresh');
    if (step.do === 'install' && step.restart) options.push('--restart');
    return [...program, 'patch', 'apply', ...options, ...selectionWords(step.updates)];
  }

  #job(): PatchJob | null {
    const { store, bootId, clock } = this.#deps;
    const job = store.turn?.job ?? null;
    if (job === null) return null;
    const state = this.#launcher.state(job.id);
    const found = { id: job.id, output: state.log };
    if (state.is === 'finished') return { ...found, result: printedResult(state) };
    if (job.bootId !== bootId)
      return { ...found, result: failure(`The host restarted during the update. ${INTERRUPTED}`) };
    const isStarting =
      state.is === 'absent' && Math.abs(clock.wallMs() - job.startedMs) < START_MS_MAX;
    // The package manager survives the death of the job that started it.
    if (state.is === 'running' || isStarting || this.#launcher.busyProgram() !== undefined)
      return { ...found, result: null };
    return { ...found, result: failure(`The update ended without a result. ${INTERRUPTED}`) };
  }
}

function selectionWords(updates: UpdateSelection): readonly string[] {
  return updates.kind === 'packages' ? updates.packages : [`--${updates.kind}`];
}

function failure(message: string): UpdateResult {
  const text = clipped(message, PATCH_LIMITS.messageLength);
  return { outcome: 'failed', message: text, packages: [], rebootReasons: [] };
}

/** The result that a finished job printed. Without one, the job has failed. */
function printedResult({ stdout, log }: JobState): UpdateResult {
  const { data } = z.union([updateResult, upgradeResult]).safeParse(parseJson(stdout));
  return data ?? failure(`The update ended without a result. ${log.trim().split('\n').at(-1)}`);
}

import { HostTurn } from '@/agent/patching/host-turn';
import type { JobState } from '@/agent/patching/job-launcher';
import type { StoredTurn } from '@/agent/patching/turn-store';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { PatchStatus, PatchTask, UpdateResult } from '@/common/fleet/patch';

export type Disruption = 'install' | 'restart' | 'reboot';

export interface HostTraits {
  readonly name: string;
  readonly roles: readonly string[];
  /** Speaks the protocol of version 0.2.0. */
  readonly isOld: boolean;
  readonly update: 'none' | 'plain' | 'library' | 'kernel';
  readonly isStale: boolean;
  readonly isHeld: boolean;
  /** What the first installation does. */
  readonly fault: 'none' | 'fails' | 'hangs' | 'stops-service' | 'degrades';
  readonly jobTicks: number;
}

interface Job {
  readonly id: string;
  readonly kind: Disruption | 'download';
  ticks: number;
  state: JobState;
}

const HANG_TICKS = 25;
const BOOT_TICKS = 3;

/** A machine with a fake package manager, and the agent's real `HostTurn`. */
export class SimulatedHost {
  readonly traits: HostTraits;
  /** In the load balancer's file. */
  isListed = true;
  isServiceUp = true;
  /** A check outside its roles fails. */
  isDegraded = false;
  isPaused = false;
  hasUpdate: boolean;
  isStale: boolean;
  needsReboot = false;
  downTicks = 0;
  agentDownTicks = 0;
  turn: StoredTurn | undefined;
  onDisruption: (kind: Disruption) => void = () => undefined;
  readonly #clock: Clock;
  #fault: HostTraits['fault'];
  #boots = 1;
  #job: Job | undefined;
  #agent: HostTurn;

  constructor(traits: HostTraits, clock: Clock) {
    this.traits = traits;
    this.#clock = clock;
    this.#fault = traits.fault;
    this.hasUpdate = traits.update !== 'none';
    this.isStale = traits.isStale;
    this.#agent = this.#startAgent();
  }

  get isReachable(): boolean {
    return this.downTicks === 0 && this.agentDownTicks === 0;
  }

  get works(): boolean {
    return this.downTicks === 0 && this.isServiceUp;
  }

  get isDraining(): boolean {
    return this.turn?.isDraining === true;
  }

  get isBusy(): boolean {
    return this.#job?.state.is === 'running';
  }

  status(verify?: readonly string[]): PatchStatus {
    const { isDraining, ...status } = this.#agent.status(verify);
    return this.traits.isOld ? status : { ...status, isDraining };
  }

  async perform(task: PatchTask): Promise<void> {
    const { step } = task;
    if (this.traits.isOld && (step.do === 'rejoin' || 'restart' in step))
      throw new Error(`an old agent received ${JSON.stringify(step)}`);
    if (this.traits.isOld && step.do === 'begin' && this.isBusy)
      throw new AppError('BUSY', 'Busy.');
    await this.#agent.perform(task);
  }

  /** A power cut or a reboot. */
  goDown(ticks: number): void {
    this.downTicks = ticks;
    this.#job = undefined;
    this.#boots += 1;
    Object.assign(this, { isStale: false, needsReboot: false });
    this.#agent = this.#startAgent();
  }

  restartAgent(ticks: number): void {
    this.agentDownTicks = ticks;
    this.#agent = this.#startAgent();
  }

  tick(): void {
    this.downTicks = Math.max(0, this.downTicks - 1);
    this.agentDownTicks = Math.max(0, this.agentDownTicks - 1);
    const job = this.#job;
    if (job?.state.is !== 'running' || --job.ticks > 0) return;
    if (job.kind === 'reboot') this.goDown(BOOT_TICKS);
    else job.state = { is: 'finished', stdout: JSON.stringify(this.#finish(job)), log: '' };
  }

  #finish({ kind }: Job): UpdateResult {
    const packages = this.hasUpdate ? [{ name: 'site', from: '1', to: '2' }] : [];
    const changes = kind === 'download' ? 'downloaded' : 'updated';
    const isFailing = kind === 'install' && this.#fault === 'fails';
    if (kind !== 'download' && !isFailing) this.#install();
    if (kind === 'install') this.#fault = 'none';
    const effect = this.#restart(kind === 'restart');
    const outcome = packages.length > 0 ? changes : 'current';
    return {
      ...(isFailing ? { outcome: 'failed', packages: [] } : { outcome, packages }),
      message: 'Done.',
      rebootReasons: this.needsReboot ? ['kernel'] : [],
      ...(!this.traits.isOld && effect),
    };
  }

  #restart(isRequested: boolean): Pick<UpdateResult, 'restarted' | 'stale' | 'unapplied'> {
    const restarted = isRequested && this.isStale ? ['nginx.service'] : [];
    this.isStale &&= !isRequested;
    return {
      restarted,
      stale: this.isStale ? [{ name: 'nginx.service', isRestartable: true }] : [],
      unapplied: this.traits.isHeld ? [{ name: 'openssl', reason: 'held' }] : [],
    };
  }

  #install(): void {
    if (!this.hasUpdate) return;
    this.hasUpdate = false;
    this.isStale ||= this.traits.update === 'library';
    this.needsReboot = this.traits.update === 'kernel';
    this.isServiceUp &&= this.#fault !== 'stops-service';
    this.isDegraded ||= this.#fault === 'degrades';
  }

  #launch(id: string, words: readonly string[]): void {
    if (this.isBusy) throw new Error('a job started while another was running');
    const flags = {
      '--download-only': 'download',
      '--restart': 'restart',
      '--skip-refresh': 'install',
    } as const;
    const kind = Object.entries(flags).find(([flag]) => words.includes(flag))?.[1] ?? 'reboot';
    const ticks = kind === 'install' && this.#fault === 'hangs' ? HANG_TICKS : this.traits.jobTicks;
    const state = { is: 'running', stdout: '', log: '' } as const;
    this.#job = { id, kind, ticks: kind === 'reboot' ? 1 : ticks, state };
    if (kind !== 'download') this.onDisruption(kind);
  }

  #startAgent(): HostTurn {
    const host = this;
    const role = (id: string, isOk: boolean) => ({
      id,
      health: isOk ? 'passing' : 'failing',
      reason: '',
    });
    const nothing = () => undefined;
    return new HostTurn({
      ...{ clock: this.#clock, bootId: `boot-${this.#boots}`, version: '0.3.0' },
      config: {
        dataDirectory: '/',
        updates: { allow: ['install', 'reboot'] },
        upgrades: { keys: [] },
      },
      store: {
        get turn() {
          return host.turn;
        },
        save: (turn: StoredTurn) => Object.assign(host, { turn }),
        endDrain: () => Object.assign(host, { turn: { ...host.turn, isDraining: false } }),
        clear: () => Object.assign(host, { turn: undefined }),
      },
      runner: { has: () => false },
      monitoring: {
        checks: { reports: () => [], definitions: () => [] },
        detection: { run: nothing },
        roles: {
          evaluate: nothing,
          descriptors: () => [role('service', this.isServiceUp), role('other', !this.isDegraded)],
        },
        enforcement: {
          pause: { reason: () => (this.isPaused ? 'changes are paused' : undefined) },
        },
      },
      exists: (path: string) => path === '/usr/bin/apt-get',
      isGossiping: () => true,
      onDrainChanged: nothing,
      launcher: {
        start: async (id: string, words: readonly string[]) => this.#launch(id, words),
        state: (id: string) =>
          this.#job?.id === id ? this.#job.state : { is: 'absent', stdout: '', log: '' },
        busyProgram: nothing,
      },
    } as never);
  }
}

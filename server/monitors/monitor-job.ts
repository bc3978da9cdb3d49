import { Job } from '@/common/base/job';
import type { DeployedMonitors } from './deployed-monitors';
import { MonitorRecorder, type MonitorRecorderDeps } from './monitor-recorder';
import { PassiveMonitors } from './passive-monitors';
import { ProbeScheduler, type ProbeSchedulerDeps } from './probe-scheduler';

const ROUND_MS = 2_000;
const RETRY_MS = 5_000;
const ROLES_MS = 10_000;

export interface MonitorJobDeps extends MonitorRecorderDeps, ProbeSchedulerDeps {
  readonly deployed: DeployedMonitors;
}

/** State that is valid only while the claim is held. */
interface Evaluators {
  readonly recorder: MonitorRecorder;
  readonly probes: ProbeScheduler;
  readonly passive: PassiveMonitors;
}

/** Evaluates monitors and records the state of roles, on the server that holds the claim. */
export class MonitorJob {
  readonly #deps: MonitorJobDeps;
  readonly #job: Job;
  #evaluators: Evaluators | undefined;
  #rolesDueMs = 0;

  constructor(deps: MonitorJobDeps) {
    this.#deps = deps;
    this.#job = new Job({
      clock: deps.clock,
      claim: deps.claim,
      pauseMs: RETRY_MS,
      run: () => this.#round(),
      onStandby: () => {
        this.#evaluators = undefined;
      },
      onError: (reason) => {
        this.#evaluators = undefined;
        deps.log.warn('failed to evaluate monitors', { reason });
      },
    });
  }

  start(): void {
    void this.#follow();
    void this.wake();
  }

  stop(): Promise<void> {
    return this.#job.stop();
  }

  /** Evaluates the roles now, and probes the named monitor again. Never rejects. */
  refresh(name?: string): Promise<void> {
    if (name !== undefined) this.#evaluators?.probes.restart(name);
    this.#rolesDueMs = 0;
    return this.wake();
  }

  /** Runs a round now. Never rejects. */
  wake(): Promise<void> {
    return this.#job.wake();
  }

  async #follow(): Promise<void> {
    const kinds = ['packs', 'probe', 'resync'] as const;
    for await (const events of this.#deps.bus.follow(kinds, this.#job.signal)) {
      const names = events.flatMap((event) => (event.kind === 'probe' ? event.names : []));
      for (const name of names) this.#evaluators?.probes.expedite(name);
      void this.wake();
    }
  }

  /** @returns the time until the next round */
  async #round(): Promise<number> {
    const { clock, deployed } = this.#deps;
    this.#evaluators ??= await this.#open();
    const { recorder, probes, passive } = this.#evaluators;
    const monitors = await deployed.list();
    await recorder.retain(monitors, clock.wallMs());
    probes.advance(monitors, recorder);
    await passive.evaluate(monitors);
    if (clock.nowMs() >= this.#rolesDueMs) {
      this.#rolesDueMs = clock.nowMs() + ROLES_MS;
      await passive.evaluateRoles();
    }
    await recorder.flush();
    return monitors.length === 0 ? ROLES_MS : ROUND_MS;
  }

  async #open(): Promise<Evaluators> {
    const recorder = await MonitorRecorder.open(this.#deps);
    const probes = new ProbeScheduler(this.#deps, () => void this.wake());
    return { recorder, probes, passive: new PassiveMonitors(this.#deps, recorder) };
  }
}

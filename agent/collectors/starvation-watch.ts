import type { Cancel, Clock } from '@/common/base/clock';
import type { Host } from './host';

export const STARVATION_TEXT = 'the agent gets too little CPU time';
export const STARVATION_FIX = "Check the host's load and swapping, and the agent's CPU quota.";

const TICK_MS = 500;
/** No collector has a shorter timeout. */
const STALLED_MS_MIN = 1_000;
const STALLED_SHARE_MIN = 0.25;
/** The ratio of waiting for a CPU to running on one. */
const WAIT_RATIO_MIN = 4;

interface CpuTimes {
  readonly ranMs: number;
  readonly waitedMs: number;
}

/**
 * Measures how long the agent cannot run during one run of a collector. Late timers show a pause,
 * and the kernel counts the wait for a CPU, also under a quota. A short run reads nothing.
 */
export class StarvationWatch {
  readonly #clock: Clock;
  readonly #host: Pick<Host, 'tryText'>;
  readonly #begunMs: number;
  #dueMs = 0;
  #lateMs = 0;
  #first: CpuTimes | undefined;
  #cancel: Cancel | undefined;

  constructor(clock: Clock, host: Pick<Host, 'tryText'>) {
    this.#clock = clock;
    this.#host = host;
    this.#begunMs = clock.nowMs();
    this.#arm();
  }

  get ageMs(): number {
    return this.#clock.nowMs() - this.#begunMs;
  }

  /** @returns whether a timeout during the run says more about the agent than about its target */
  end(): boolean {
    this.#cancel?.();
    const nowMs = this.#clock.nowMs();
    const lateMs = this.#lateMs + Math.max(0, nowMs - this.#dueMs);
    const last = this.#first && this.#cpuTimes();
    const waitedMs = (last?.waitedMs ?? 0) - (this.#first?.waitedMs ?? 0);
    const ranMs = (last?.ranMs ?? 0) - (this.#first?.ranMs ?? 0);
    const limitMs = Math.max(STALLED_MS_MIN, (nowMs - this.#begunMs) * STALLED_SHARE_MIN);
    const isCrowdedOut = waitedMs >= Math.max(STALLED_MS_MIN, ranMs * WAIT_RATIO_MIN);
    return isCrowdedOut || Math.max(lateMs, waitedMs) >= limitMs;
  }

  #arm(): void {
    this.#dueMs = this.#clock.nowMs() + TICK_MS;
    this.#cancel = this.#clock.after(TICK_MS, () => {
      this.#lateMs += Math.max(0, this.#clock.nowMs() - this.#dueMs);
      this.#first ??= this.#cpuTimes();
      this.#arm();
    });
  }

  /** Of the main thread, in nanoseconds; see the kernel's sched-stats.rst. */
  #cpuTimes(): CpuTimes | undefined {
    const [, ran, waited] =
      /^(\d+) (\d+)/.exec(this.#host.tryText('/proc/self/schedstat') ?? '') ?? [];
    return ran === undefined
      ? undefined
      : { ranMs: Number(ran) / 1e6, waitedMs: Number(waited) / 1e6 };
  }
}

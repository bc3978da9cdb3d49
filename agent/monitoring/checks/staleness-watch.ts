import { atNextTick } from '@/agent/platform/shared-tick';
import type { Cancel, Clock } from '@/common/base/clock';

export interface StalenessWatchDeps {
  readonly clock: Clock;
  /**
   * Must not throw.
   * @param lostMs time since the last call during which this process was paused
   */
  readonly look: (lostMs: number) => void;
}

const LOOK_EVERY_MS = 5_000;

/**
 * Triggers periodic staleness checks. Time during which the host or this process was paused does
 * not count towards staleness.
 */
export class StalenessWatch {
  readonly #deps: StalenessWatchDeps;
  #lookedMs = 0;
  #cancel: Cancel | undefined;

  constructor(deps: StalenessWatchDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#lookedMs = this.#deps.clock.nowMs();
    this.#look();
  }

  stop(): void {
    this.#cancel?.();
  }

  #look(): void {
    const { clock, look } = this.#deps;
    const nowMs = clock.nowMs();
    const passedMs = nowMs - this.#lookedMs;
    this.#lookedMs = nowMs;
    look(passedMs > 2 * LOOK_EVERY_MS ? passedMs : 0);
    this.#cancel = atNextTick(clock, LOOK_EVERY_MS, () => this.#look());
  }
}

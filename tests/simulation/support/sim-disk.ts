import type { BootEpoch, GossipStore, Snapshot } from '@/agent/cluster/gossip/gossip-deps';
import type { SimClock } from './sim-clock';

/** An agent's persistent state. Keeps the objects that the agent saved. */
export class SimDisk implements GossipStore {
  #snapshot: Snapshot | undefined;
  #epochMs = 0;

  load(): Snapshot | undefined {
    return this.#snapshot;
  }

  save(snapshot: Snapshot): void {
    this.#snapshot = snapshot;
  }

  get epochMs(): number {
    return this.#epochMs;
  }

  /** An epoch later than all previous ones, regardless of the wall clock. */
  nextEpochMs(clock: SimClock, aboveMs = 0): number {
    return Math.max(clock.wallMs(), aboveMs + 1, this.#epochMs + 1);
  }

  bootEpoch(clock: SimClock): BootEpoch {
    this.#epochMs = this.nextEpochMs(clock);
    let valueMs = this.#epochMs;
    return {
      get valueMs() {
        return valueMs;
      },
      renew: (aboveMs) => {
        valueMs = this.nextEpochMs(clock, aboveMs);
        this.#epochMs = valueMs;
      },
    };
  }

  /** As the agent's file does when it is opened for another zone. */
  forgetMembers(): void {
    if (this.#snapshot !== undefined) this.#snapshot = { ...this.#snapshot, members: [] };
  }

  wipe(): void {
    this.#snapshot = undefined;
    this.#epochMs = 0;
  }

  /** A disk image. */
  copy(): SimDisk {
    const copy = new SimDisk();
    copy.#snapshot = this.#snapshot;
    copy.#epochMs = this.#epochMs;
    return copy;
  }
}

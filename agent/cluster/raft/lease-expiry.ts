import type { Clock } from '@/common/base/clock';
import type { RaftNode } from './raft-node';

const RETRY_MS = 1_000;

/**
 * Expires leases on the leader. A lease's time starts when this leader first sees its version, which
 * is after the holder started its own count. So the holder's lease always ends first.
 */
export class LeaseExpiry {
  readonly #node: RaftNode;
  readonly #clock: Pick<Clock, 'nowMs'>;
  /** By lease version, which is a log index and therefore unique. */
  #deadlinesMs = new Map<number, number>();

  constructor(node: RaftNode, clock: Pick<Clock, 'nowMs'>) {
    this.#node = node;
    this.#clock = clock;
  }

  tick(): void {
    const nowMs = this.#clock.nowMs();
    const before = this.#deadlinesMs;
    this.#deadlinesMs = new Map();
    if (this.#node.role !== 'leader') return;
    for (const { name, holder, version, ttlMs } of this.#node.locks.leases) {
      const deadlineMs = before.get(version) ?? nowMs + ttlMs;
      this.#deadlinesMs.set(version, nowMs < deadlineMs ? deadlineMs : nowMs + RETRY_MS);
      if (nowMs < deadlineMs) continue;
      this.#node.propose({ op: 'expire', name, holder, version }, () => undefined);
    }
  }
}

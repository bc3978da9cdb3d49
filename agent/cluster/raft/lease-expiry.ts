import type { Clock } from '@/common/base/clock';
import { CLAIM_KEPT_MS, keptClaims } from './job-claims';
import type { RaftNode } from './raft-node';
import { isRunRecord } from './run-records';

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
  /** By fencing token, which a renewal keeps. */
  #firstSeenMs = new Map<number, number>();

  constructor(node: RaftNode, clock: Pick<Clock, 'nowMs'>) {
    this.#node = node;
    this.#clock = clock;
  }

  /** How long this leader has seen the lease held; `undefined` on other nodes. */
  heldForMs(token: number): number | undefined {
    const sinceMs = this.#firstSeenMs.get(token);
    return sinceMs === undefined ? undefined : this.#clock.nowMs() - sinceMs;
  }

  tick(): void {
    const nowMs = this.#clock.nowMs();
    const before = this.#deadlinesMs;
    const seenBefore = this.#firstSeenMs;
    this.#deadlinesMs = new Map();
    this.#firstSeenMs = new Map();
    if (this.#node.role !== 'leader') return;
    const leases = this.#node.locks.leases.filter((lease) => !isRunRecord(lease));
    const kept = keptClaims(leases);
    for (const lease of leases) {
      const { name, holder, version, ttlMs, token } = lease;
      this.#firstSeenMs.set(token, seenBefore.get(token) ?? nowMs);
      const deadlineMs = before.get(version) ?? nowMs + ttlMs;
      const keptMs = kept.has(lease) ? CLAIM_KEPT_MS : 0;
      const isValid = nowMs < deadlineMs + keptMs;
      this.#deadlinesMs.set(version, isValid ? deadlineMs : nowMs + RETRY_MS - keptMs);
      if (isValid) continue;
      this.#node.propose({ op: 'expire', name, holder, version }, () => undefined);
    }
  }
}

import type { Clock } from '@/common/base/clock';
import type { SignedPackDeployment } from '@/common/protocol/pack-deployments';
import { deploymentHash, REFUSED_MAX } from './pack-peer-protocol';

/** What was wrong may be right by then: the clock of this machine, its disk, its own packs. */
const KEPT_MS = 3_600_000;

/**
 * Rejected peer deployments, remembered to avoid repeats. They are identified by all of their
 * bytes, so that a forgery cannot block the genuine one.
 */
export class RejectedDeployments {
  readonly #clock: Clock;
  /** When, by hash; the oldest first. */
  readonly #refusedMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(signed: SignedPackDeployment): void {
    this.#refusedMs.set(deploymentHash(signed), this.#clock.nowMs());
    const [oldest] = this.#refusedMs.keys();
    if (this.#refusedMs.size > REFUSED_MAX && oldest !== undefined) this.#refusedMs.delete(oldest);
  }

  has(signed: SignedPackDeployment): boolean {
    return this.hashes().includes(deploymentHash(signed));
  }

  /** Those of the last hour. */
  hashes(): readonly string[] {
    const sinceMs = this.#clock.nowMs() - KEPT_MS;
    for (const [hash, atMs] of this.#refusedMs) if (atMs <= sinceMs) this.#refusedMs.delete(hash);
    return [...this.#refusedMs.keys()];
  }
}

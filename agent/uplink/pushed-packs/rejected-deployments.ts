import type { Clock } from '@/common/base/clock';
import type { SignedPackDeployment } from '@/common/protocol/pack-deployments';
import { deploymentHash, REFUSED_MAX } from './pack-peer-protocol';

/** By then the cause may be fixed: this host's clock, disk or local packs. */
const RETENTION_MS = 3_600_000;

/**
 * Rejected peer deployments, remembered to avoid repeats. They are identified by all of their
 * bytes, so that a forgery cannot block the genuine one.
 */
export class RejectedDeployments {
  readonly #clock: Clock;
  /** Rejection times by hash, oldest first. */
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

  /** The deployments rejected in the last hour. */
  hashes(): readonly string[] {
    const sinceMs = this.#clock.nowMs() - RETENTION_MS;
    for (const [hash, atMs] of this.#refusedMs) if (atMs <= sinceMs) this.#refusedMs.delete(hash);
    return [...this.#refusedMs.keys()];
  }
}

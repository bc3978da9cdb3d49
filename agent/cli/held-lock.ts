import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalClient } from '@/agent/api/local/local-client';
import type { LockRequest, LockResult } from '@/agent/cluster/raft/lock-table';
import type { Cancel } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { systemClock } from '@/common/node/system-clock';

const RETRY_MS = 250;
/** Shares of the TTL, counted from before the last successful request. */
const RENEW_AT = 0.2;
const LOST_AT = 0.7;
const EXPIRED_AT = 0.9;

export interface LockTerms {
  readonly name: string;
  readonly limit: number;
  readonly ttlMs: number;
}

/** The client side of a lease: acquires, renews and releases it through the local agent. */
export class HeldLock {
  readonly #client: Pick<LocalClient['modules'], 'lock'>;
  readonly #terms: LockTerms;
  readonly #identity: { readonly name: string; readonly holder: string };
  #confirmedMs = 0;
  #isReleased = false;
  #cancels: Cancel[] = [];

  constructor(client: Pick<LocalClient['modules'], 'lock'>, terms: LockTerms) {
    this.#client = client;
    this.#terms = terms;
    this.#identity = { name: terms.name, holder: randomUUID() };
  }

  /** @returns the fencing token, or why the lock was not acquired in time */
  async acquire(timeoutMs: number, onWait: (reason: string) => void): Promise<number | string> {
    const deadlineMs = systemClock.nowMs() + timeoutMs;
    const owner = `${hostname()} pid ${process.pid}`.slice(-200);
    for (;;) {
      const result = await this.#send({ op: 'acquire', ...this.#terms, ...this.#identity, owner });
      const isFresh = systemClock.nowMs() < this.#at(LOST_AT / 2);
      if (result.is === 'held' && isFresh) return result.token;
      const reason = 'reason' in result ? result.reason : 'the leader responded too slowly';
      if (result.is === 'conflict' || systemClock.nowMs() >= deadlineMs) return reason;
      onWait(reason);
      await sleep(RETRY_MS);
    }
  }

  /** Renews until release. Without a renewal it calls `lost`, and `expired` before the lease ends. */
  async keepAlive(on: { lost(): void; expired(): void }): Promise<void> {
    const delayMs = (share: number) => Math.max(0, this.#at(share) - systemClock.nowMs());
    let result: LockResult = { is: 'held', token: 0 };
    while (!this.#isReleased) {
      if (result.is === 'not-held') return on.expired();
      if (result.is === 'held' && this.#cancels.length === 0) {
        this.#cancels = [
          systemClock.after(delayMs(LOST_AT), on.lost),
          systemClock.after(delayMs(EXPIRED_AT), on.expired),
        ];
      }
      const lostMs = this.#at(LOST_AT);
      await sleep(Math.max(RETRY_MS, delayMs(RENEW_AT)), undefined, { ref: false });
      if (this.#isReleased) return;
      result = await this.#send({ op: 'renew', ...this.#identity }).catch(() => BUSY);
      // After the stop signal, a late renewal must not postpone the kill.
      if (systemClock.nowMs() >= lostMs) return;
      if (result.is === 'held') this.#cancelTimers();
    }
  }

  /** A lease that cannot be released expires by itself. */
  async release(): Promise<void> {
    this.#isReleased = true;
    this.#cancelTimers();
    await this.#send({ op: 'release', ...this.#identity }).catch(() => undefined);
  }

  #cancelTimers(): void {
    for (const cancel of this.#cancels.splice(0)) cancel();
  }

  #at(share: number): number {
    return this.#confirmedMs + share * this.#terms.ttlMs;
  }

  async #send(request: LockRequest): Promise<LockResult> {
    const sentMs = systemClock.nowMs();
    try {
      const result = await this.#client.lock(request);
      if (result.is === 'held') this.#confirmedMs = sentMs;
      return result;
    } catch (error) {
      if (AppError.is(error) && error.code === 'UNREACHABLE') return BUSY;
      throw error;
    }
  }
}

const BUSY: LockResult = { is: 'busy', reason: 'no Raft leader is reachable' };

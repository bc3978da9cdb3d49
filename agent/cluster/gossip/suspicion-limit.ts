import { MINUTE_MS } from '@/common/base/duration';

const OPEN_MIN = 3;
const OPEN_SHARE = 1 / 8;
const NEW_A_MINUTE_MAX = 30;
const REPROACHES_A_MINUTE_MAX = 4;

interface Account {
  openCount: number;
  minuteStartMs: number;
  inMinuteCount: number;
  reproachCount: number;
  sentenceCount: number;
}

const NEW_MINUTE = { inMinuteCount: 0, reproachCount: 0, sentenceCount: 0 };

/**
 * Limits the suspicions accepted from one member, so that an isolated or malicious member can
 * affect only a few others.
 */
export class SuspicionLimit {
  readonly #accounts = new Map<string, Account>();

  /** @returns whether the suspicion is accepted; it then counts as open until `close` */
  open(reporter: string, presentCount: number, nowMs: number): boolean {
    const account = this.#account(reporter, nowMs);
    const openMax = Math.max(OPEN_MIN, presentCount * OPEN_SHARE);
    if (account.openCount >= openMax || account.inMinuteCount >= NEW_A_MINUTE_MAX) return false;
    account.openCount += 1;
    account.inMinuteCount += 1;
    return true;
  }

  /** @returns whether another claim that this agent did not respond is accepted */
  allowHealthPenalty(reporter: string, nowMs: number): boolean {
    const account = this.#account(reporter, nowMs);
    account.reproachCount += 1;
    return account.reproachCount <= REPROACHES_A_MINUTE_MAX;
  }

  /** @returns whether another death claim is accepted for a zone of `memberCount` members */
  allowDeathClaim(reporter: string, memberCount: number, nowMs: number): boolean {
    const account = this.#account(reporter, nowMs);
    // Counted separately, so that another zone cannot exhaust a relay's quota in its own zone.
    account.sentenceCount += 1;
    return account.sentenceCount <= Math.max(NEW_A_MINUTE_MAX, memberCount);
  }

  /** Releases a resolved suspicion, whatever its outcome. */
  close(reporter: string): void {
    const account = this.#accounts.get(reporter);
    if (account !== undefined) account.openCount -= 1;
  }

  /** Forgets members that have raised no recent suspicions. */
  prune(nowMs: number): void {
    for (const [reporter, { openCount, minuteStartMs }] of this.#accounts) {
      if (openCount <= 0 && nowMs - minuteStartMs > MINUTE_MS) this.#accounts.delete(reporter);
    }
  }

  #account(reporter: string, nowMs: number): Account {
    const known = this.#accounts.get(reporter);
    if (known === undefined) {
      const account = { openCount: 0, minuteStartMs: nowMs, ...NEW_MINUTE };
      this.#accounts.set(reporter, account);
      return account;
    }
    if (nowMs - known.minuteStartMs > MINUTE_MS) {
      Object.assign(known, NEW_MINUTE, { minuteStartMs: nowMs });
    }
    return known;
  }
}

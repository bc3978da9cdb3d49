import { createHash } from 'node:crypto';
import { RateLimiterPostgres, RateLimiterRes } from 'rate-limiter-flexible';
import { AppError } from '@/common/base/errors';
import type { Database } from '@/server/db/database';
import { networkOf } from '@/server/platform/address-range';
import { clearAddressAttempts, deleteExpiredAttempts, storeOptions } from './login-attempt-store';

/** Counters reset after this window. */
const WINDOW_S = 15 * 60;
const ACCOUNT_TRIES_MAX = 10;
/** Higher than the account limit, because a whole office may share an address. */
const ADDRESS_TRIES_MAX = 60;
/** A TOTP code is valid for about 90 seconds and accepted only once. */
const CODE_LIFE_S = 120;

/** Counted separately, so that a client retrying an old token cannot block password sign-in. */
const TOKEN_TRIES_MAX = 60;

interface Attempt {
  readonly address: string;
  /** As entered, whether or not the account exists. */
  readonly email?: string;
}

export type LoginLimiter = ReturnType<typeof createLoginLimiter>;

/**
 * Counts password and code attempts in the database, so that all servers share the limits. Unknown
 * accounts are counted like existing ones.
 */
export function createLoginLimiter(database: Database) {
  const { accounts, addresses, tokens, refusals, codes } = countersOf(database);

  return {
    /**
     * Counts an attempt before any verification.
     * @throws {AppError} TOO_MANY with the wait time if the limit is exceeded
     */
    async take({ address, email }: Attempt): Promise<void> {
      const { isFirstInDuration } = await consume(
        addresses,
        networkOf(address),
        'from your address',
      );
      if (isFirstInDuration) await deleteExpiredAttempts(database);
      if (email !== undefined) await consume(accounts, accountKey(email), 'for this account');
    },

    /**
     * Counts an unknown token.
     * @throws {AppError} TOO_MANY with the wait time if the address exceeds its limit
     */
    async takeToken(address: string): Promise<void> {
      const { isFirstInDuration } = await consume(tokens, networkOf(address), 'from your address');
      if (isFirstInDuration) await deleteExpiredAttempts(database);
    },

    /**
     * Counts a failed attempt on an account.
     * @returns the failure count
     */
    async refuse(email: string): Promise<number> {
      return (await refusals.consume(accountKey(email))).consumedPoints;
    },

    /** The account's current attempt count. */
    async triesOf(email: string): Promise<number> {
      return (await accounts.get(accountKey(email)))?.consumedPoints ?? 0;
    },

    /** Resets the counter after a correct password. */
    async forget(email: string): Promise<void> {
      await accounts.delete(accountKey(email));
      await refusals.delete(accountKey(email));
    },

    /** Like `forget`, but also unblocks all addresses. For admins clearing a lockout. */
    async unlock(email: string): Promise<void> {
      await accounts.delete(accountKey(email));
      await clearAddressAttempts(database);
    },

    /**
     * Atomically consumes a second-factor code.
     * @returns false if it was already used
     */
    async claimCode(userId: string, code: string): Promise<boolean> {
      try {
        await codes.consume(digest(`${userId} ${code}`));
        return true;
      } catch (refusal) {
        if (refusal instanceof RateLimiterRes) return false;
        throw refusal;
      }
    },
  };
}

function countersOf(database: Database) {
  const options = storeOptions(database);
  const counter = (keyPrefix: string, points: number, duration = WINDOW_S) =>
    new RateLimiterPostgres({ ...options, keyPrefix, points, duration });
  return {
    accounts: counter('account', ACCOUNT_TRIES_MAX),
    addresses: counter('address', ADDRESS_TRIES_MAX),
    tokens: counter('token', TOKEN_TRIES_MAX),
    refusals: counter('refused', Number.MAX_SAFE_INTEGER),
    codes: counter('code', 1, CODE_LIFE_S),
  };
}

async function consume(
  limiter: RateLimiterPostgres,
  key: string,
  whose: string,
): Promise<RateLimiterRes> {
  try {
    return await limiter.consume(key);
  } catch (refusal) {
    if (!(refusal instanceof RateLimiterRes)) throw refusal;
    const retryAfterMs = refusal.msBeforeNext;
    const minutes = Math.max(1, Math.ceil(retryAfterMs / 60_000));
    const wait = minutes === 1 ? 'a minute' : `${minutes} minutes`;
    throw new AppError('TOO_MANY', `Too many attempts ${whose}. Wait ${wait}, then try again.`, {
      retryAfterMs,
    });
  }
}

/** The input is not stored, because users type passwords into the wrong field. */
function accountKey(email: string): string {
  return digest(email.trim().toLowerCase());
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('base64url');
}

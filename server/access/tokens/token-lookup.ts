import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import { isWithin, parseAddressRange } from '@/server/platform/address-range';
import type { LoginLimiter } from '../auth/login-limiter';
import { type AuthenticatedSession, userOf } from '../auth/session-lookup';
import { isSecret, parseToken } from './token-format';
import { type FoundToken, ownerOf, type TokenStore } from './token-store';

export interface TokenLookupDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  readonly tokens: TokenStore;
  readonly limiter: LoginLimiter;
}

export type TokenLookup = ReturnType<typeof createTokenLookup>;

/** The resolution of the last-used time, which limits writes. */
const USED_EVERY_MS = 60_000;

/** Finds a token's owner. The token acts with the owner's current permissions. */
export function createTokenLookup(deps: TokenLookupDeps) {
  const { database, clock, log, tokens, limiter } = deps;

  async function used({ id, lastUsedAt }: FoundToken, address: string, nowMs: number) {
    if (lastUsedAt !== null && nowMs - lastUsedAt.getTime() < USED_EVERY_MS) return;
    await tokens.used(id, address, nowMs, USED_EVERY_MS).catch((error: unknown) => {
      log.warn('failed to record token use', { reason: messageOf(error) });
    });
  }

  /**
   * @param text the bearer token
   * @throws {AppError} UNAUTHENTICATED with the reason; TOO_MANY if the address sent too many
   *   unknown tokens
   */
  return async (text: string, address: string): Promise<AuthenticatedSession> => {
    const parts = parseToken(text);
    const found = parts && (await tokens.find(database, parts.id));
    if (parts === undefined || found === undefined || !isSecret(parts.secret, found.secretHash)) {
      await limiter.takeToken(address);
      throw new AppError('UNAUTHENTICATED', 'Unknown token.');
    }
    const nowMs = clock.wallMs();
    const refused = refusalOf(found, address, nowMs);
    if (refused !== undefined) throw new AppError('UNAUTHENTICATED', refused);
    await used(found, address, nowMs);
    const source = {
      kind: 'token',
      tokenId: found.id,
      name: found.name,
      scopes: found.scopes,
      ...(found.packs.length > 0 && { packs: found.packs }),
      ...(found.needsApproval && { needsApproval: true }),
    } as const;
    const actor = { user: userOf(ownerOf(found)), source, address };
    return { actor, untilMs: found.expiresAt.getTime() };
  };
}

function refusalOf(token: FoundToken, address: string, nowMs: number): string | undefined {
  const named = `The token "${token.name}"`;
  if (token.revokedAt !== null) return `${named} was revoked.`;
  if (token.ownerExpiresAt !== null && token.ownerExpiresAt.getTime() <= nowMs)
    return `${named} belongs to an expired account.`;
  if (token.expiresAt.getTime() <= nowMs) return `${named} has expired. Create a new one.`;
  if (token.disabledAt !== null) return `${named} belongs to a disabled account.`;
  if (token.addressRange === '') return undefined;
  const range = parseAddressRange(token.addressRange);
  if (range !== undefined && isWithin(address, range)) return undefined;
  return `${named} may be used from ${token.addressRange} only, not from ${address}.`;
}

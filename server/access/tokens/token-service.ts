import { hasExpired } from '@/common/admin/account';
import {
  type IssuedToken,
  type NewToken,
  RULE_SCOPES,
  type TokenRow,
  type TokenScope,
} from '@/common/admin/api-token';
import { mayActAs, type User } from '@/common/admin/user';
import type { Clock } from '@/common/base/clock';
import { DAY_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { parseAddressRange } from '@/server/platform/address-range';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import type { UserStore } from '../users/user-store';
import { formatToken, newTokenParts, secretHash } from './token-format';
import type { TokenStore } from './token-store';

export interface TokenServiceDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly tokens: TokenStore;
  readonly users: UserStore;
  readonly audit: AuditService;
  readonly timeline: TimelineService;
  readonly bus: Bus;
  /** The available token scopes. */
  readonly scopes: readonly TokenScope[];
}

/** API token management for owners and admins. */
export function createTokenService(deps: TokenServiceDeps) {
  const { database, clock, tokens, audit, timeline, bus, scopes } = deps;

  return {
    scopes: (): readonly TokenScope[] => scopes,

    /** @throws {AppError} FORBIDDEN if a non-admin requests other users' tokens */
    async list({ user }: Actor, { all }: { all: boolean }): Promise<readonly TokenRow[]> {
      if (all && !mayActAs(user, 'admin')) {
        throw new AppError('FORBIDDEN', "Only admins can view other users' tokens.");
      }
      return tokens.list(all ? undefined : user.id, user.id);
    },

    /**
     * @throws {AppError} INVALID for a scope or a range that does not exist; FORBIDDEN for a scope
     *   for rules that the owner could not use
     */
    async create(by: Actor, wanted: NewToken): Promise<IssuedToken> {
      const user = await resolveOwner(deps, by, wanted.userId);
      const userId = user.id;
      check(wanted, scopes);
      requireEnforcer(user, wanted.scopes);
      const parts = newTokenParts();
      const expiresMs = clock.wallMs() + wanted.expiresInDays * DAY_MS;
      const { name, addressRange, needsApproval = false } = wanted;
      const packs = [...new Set(wanted.packs)].sort();
      const token = {
        id: parts.id,
        name,
        secretHash: secretHash(parts.secret),
        userId,
        scopes: [...new Set(wanted.scopes)],
        packs,
        needsApproval,
        addressRange,
        expiresAt: new Date(expiresMs),
      };
      await database.transaction(async (sql) => {
        await tokens.add(sql, token);
        const target = { target: `token:${token.id}`, targetName: name };
        const owner = userId === by.user.id ? {} : { userId };
        const limits = {
          ...(packs.length > 0 && { packs }),
          ...(needsApproval && { needsApproval }),
        };
        const after = { scopes: token.scopes, ...limits, addressRange, expiresMs, ...owner };
        await audit.record(sql, { by, action: 'token.create', ...target, after });
      });
      const text = `${by.user.name} created the token "${name}"`;
      await timeline.record({ kind: 'token-created', nodeId: null, actor: by.user.name, text });
      const ownerExpiresMs = (await deps.users.find(deps.database, user.id))?.expiresMs;
      const untilMs = Math.min(expiresMs, ownerExpiresMs ?? expiresMs);
      return { id: token.id, token: formatToken(parts), expiresMs: untilMs };
    },

    /**
     * Revokes the caller's token, or any token for an admin.
     * @throws {AppError} NOT_FOUND
     */
    async revoke(by: Actor, tokenId: string): Promise<void> {
      const name = await database.transaction(async (sql) => {
        const found = await tokens.find(sql, tokenId);
        if (found === undefined || (found.userId !== by.user.id && !mayActAs(by.user, 'admin'))) {
          throw new AppError('NOT_FOUND', 'Token not found in your account.');
        }
        if (found.revokedAt !== null) return undefined;
        await tokens.revoke(sql, tokenId, new Date(clock.wallMs()));
        const target = { target: `token:${tokenId}`, targetName: found.name };
        await audit.record(sql, { by, action: 'token.revoke', ...target });
        return found.name;
      });
      bus.publish({ kind: 'access', tokenId });
      if (name === undefined) return;
      const text = `${by.user.name} revoked the token "${name}"`;
      await timeline.record({ kind: 'token-revoked', nodeId: null, actor: by.user.name, text });
    },
  };
}

/** Users own the tokens they create. The console has no account, so it must select one. */
async function resolveOwner(
  { database, clock, users }: TokenServiceDeps,
  by: Actor,
  userId: string | undefined,
): Promise<User> {
  if (by.source.kind !== 'console') {
    if (userId === undefined || userId === by.user.id) return by.user;
    throw new AppError(
      'FORBIDDEN',
      'Only the server console can create a token for another account.',
    );
  }
  if (userId === undefined) {
    throw new AppError(
      'FORBIDDEN',
      'A token needs an owner. Run "opsbro server tokens create" with --user.',
    );
  }
  const owner = await users.find(database, userId);
  if (owner === undefined) throw new AppError('NOT_FOUND', `Account ${userId} not found.`);
  if (owner.disabled) {
    throw new AppError('CONFLICT', `Account ${owner.email} is disabled. Enable it first.`);
  }
  if (hasExpired(owner, clock.wallMs())) {
    throw new AppError('CONFLICT', `Account ${owner.email} has expired. Extend it first.`);
  }
  return owner;
}

function requireEnforcer(owner: User, scopes: readonly string[]): void {
  const scope = RULE_SCOPES.find((each) => scopes.includes(each));
  if (scope === undefined || (mayActAs(owner, 'operator') && owner.grants.includes('enforce')))
    return;
  throw new AppError(
    'FORBIDDEN',
    `The scope ${scope} requires an operator or admin with the "enforce" permission, which ${owner.email} is not. An admin can grant it in Settings → Users.`,
  );
}

function check({ scopes, addressRange }: NewToken, known: readonly TokenScope[]): void {
  const strange = scopes.find((scope) => !known.some((one) => one.scope === scope));
  if (strange !== undefined) {
    throw new AppError('INVALID', `Unknown scope ${JSON.stringify(strange)}.`);
  }
  if (addressRange !== '' && parseAddressRange(addressRange) === undefined) {
    const found = JSON.stringify(addressRange);
    throw new AppError(
      'INVALID',
      `Expected an address range such as 10.0.0.0/8 or 2001:db8::/32, found ${found}.`,
    );
  }
}

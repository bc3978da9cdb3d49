import { AppError } from '@/common/base/errors';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { bearerOf } from '../tokens/token-format';
import type { TokenLookup } from '../tokens/token-lookup';
import type { Auth } from './auth';
import type { AuthenticatedSession } from './session-lookup';
import { findValidCredentials, SESSION_IDLE_MS_MAX } from './session-store';

interface AuthenticatorDeps {
  readonly auth: Pick<Auth, 'recognise'>;
  readonly tokens: TokenLookup;
  readonly recentTokens: TokenLookup;
}

/** Authenticates by token or cookie. An invalid token is never ignored. */
export function createAuthenticator({ auth, tokens, recentTokens }: AuthenticatorDeps) {
  return {
    /**
     * Uses the `Authorization` header, or else the session cookie.
     * @throws {AppError} UNAUTHENTICATED for an invalid token
     */
    async recognise(headers: Headers, address: string): Promise<AuthenticatedSession | undefined> {
      const given = headers.get('authorization');
      return given === null ? auth.recognise(headers, address) : byToken(given, address);
    },

    byToken,

    /** For read-only requests; see `createRecentTokens`. */
    byRecentToken: (given: Authorization, address: string) => recentTokens(tokenIn(given), address),
  };

  function byToken(given: Authorization, address: string): Promise<AuthenticatedSession> {
    return tokens(tokenIn(given), address);
  }
}

/** The header value: `Bearer opsk_…` */
type Authorization = string | null | undefined;

function tokenIn(given: Authorization): string {
  const token = bearerOf(given);
  if (token !== undefined) return token;
  throw new AppError('UNAUTHENTICATED', 'Expected "Authorization: Bearer opsk_…".');
}

/**
 * The actors whose credentials are still valid. Excludes those whose permissions changed, so that
 * they reconnect with the new ones.
 */
export async function stillAllowed(
  database: Database,
  actors: readonly Actor[],
  nowMs: number,
): Promise<ReadonlySet<Actor>> {
  const authenticators = actors.map(({ source }) => source);
  const sessionIds = authenticators.flatMap((source) =>
    source.kind === 'browser' ? [source.sessionId] : [],
  );
  const tokenIds = authenticators.flatMap((source) =>
    source.kind === 'token' ? [source.tokenId] : [],
  );
  const rows = await findValidCredentials(database, {
    sessionIds,
    tokenIds,
    now: new Date(nowMs),
    idleSince: new Date(nowMs - SESSION_IDLE_MS_MAX),
  });
  const known = new Map(rows.map(({ id, ...rights }) => [id, rights]));
  return new Set(actors.filter((actor) => hasSameRights(actor, known)));
}

function hasSameRights(
  { user, source }: Actor,
  known: ReadonlyMap<string, { readonly role: string; readonly grants: readonly string[] }>,
): boolean {
  if (source.kind === 'console') return true;
  const rights = known.get(source.kind === 'browser' ? source.sessionId : source.tokenId);
  if (rights === undefined || rights.role !== user.role) return false;
  return (
    rights.grants.length === user.grants.length &&
    user.grants.every((grant) => rights.grants.includes(grant))
  );
}

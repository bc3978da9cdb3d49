import { APIError, type BetterAuthOptions } from 'better-auth';
import { prismaAdapter } from 'better-auth/adapters/prisma';
import { twoFactor } from 'better-auth/plugins';
import { z } from 'zod';
import { PASSWORD_LENGTH_MAX, PASSWORD_LENGTH_MIN } from '@/common/admin/user';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import { CLIENT_ADDRESS_HEADER } from '@/server/platform/client-address';
import type { Bus } from '@/server/platform/live/bus';
import { retryAfter } from '@/server/platform/retry-after';
import type { OidcConfig } from './oidc';
import type { PasswordHash } from './password-hash';
import { SESSION_LIFE_MS_MAX } from './session-store';

/** Enough for a password and a second factor, given synchronised clocks. */
const FRESH_MS_MAX = 5 * 60_000;

const claims = z.object({ auth_time: z.number() });

/**
 * Whether the user just authenticated at the provider, whose own session would otherwise admit
 * anyone with the browser.
 * @param idToken an already verified JWT.
 * @see https://openid.net/specs/openid-connect-core-1_0.html#IDToken for `auth_time`, in seconds
 */
function isRecentlyAuthenticated(idToken: string, nowMs: number): boolean {
  const found = claims.safeParse(payloadOf(idToken));
  return found.success && Math.abs(nowMs - found.data.auth_time * 1_000) <= FRESH_MS_MAX;
}

function payloadOf(idToken: string): unknown {
  try {
    return JSON.parse(Buffer.from(idToken.split('.')[1] ?? '', 'base64url').toString());
  } catch {
    return undefined;
  }
}

export interface AuthLibraryDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  readonly bus: Bus;
  /** Signs the session cookie; at least 32 characters, kept in a file that only the server reads. */
  readonly secret: string;
  /** The server's public URL. With `https`, the cookie is `Secure`. */
  readonly origin: string;
  readonly passwords: PasswordHash;
  /** `undefined` for password-only sign-in. */
  readonly oidc: OidcConfig | undefined;
}

/** Configures better-auth's storage and hashing, and disables self-registration. */
export function authLibraryOptions(deps: AuthLibraryDeps) {
  const { database, clock, log, secret, origin } = deps;
  return {
    appName: 'OpsBro',
    secret,
    baseURL: origin,
    // Origin and Host are checked for every request by server/http before it gets here.
    trustedOrigins: (request?: Request) => [request?.headers.get('origin') ?? origin],
    database: prismaAdapter(database.prismaClient, { provider: 'postgresql' }),
    emailAndPassword: {
      enabled: true,
      disableSignUp: true,
      minPasswordLength: PASSWORD_LENGTH_MIN,
      maxPasswordLength: PASSWORD_LENGTH_MAX,
      password: hashing(deps.passwords),
    },
    user: {
      additionalFields: {
        role: { type: 'string', input: false, required: true },
        grants: { type: 'string[]', input: false, required: false },
        disabledAt: { type: 'date', input: false, required: false },
        expiresAt: { type: 'date', input: false, required: false },
      },
    },
    // The library never extends a session beyond seven days. Idle time is derived from `updatedAt`.
    session: {
      expiresIn: SESSION_LIFE_MS_MAX / 1_000,
      disableSessionRefresh: true,
      additionalFields: {
        provenAt: {
          type: 'date',
          input: false,
          required: false,
          defaultValue: () => new Date(clock.wallMs()),
        },
      },
    },
    // An admin entered the address, so verification by the provider is sufficient.
    account: { accountLinking: { enabled: true, requireLocalEmailVerified: false } },
    // The login limiter counts attempts instead, across all servers.
    rateLimit: { enabled: false },
    advanced: {
      cookiePrefix: 'opsbro',
      useSecureCookies: origin.startsWith('https:'),
      ipAddress: { ipAddressHeaders: [CLIENT_ADDRESS_HEADER] },
    },
    databaseHooks: databaseHooks(deps),
    plugins: [twoFactor({ issuer: `OpsBro ${new URL(origin).hostname}` })],
    // Unexpected errors go to `respondSafely`.
    onAPIError: { errorURL: `${origin}/login`, throw: true },
    logger: {
      level: 'warn',
      log: (level, message) =>
        log[level === 'error' ? 'error' : 'warn']('auth library', { message }),
    },
    telemetry: { enabled: false },
  } satisfies BetterAuthOptions;
}

/** Converts an expected application error to the library's error type. */
export function asApiError(error: unknown): unknown {
  if (!AppError.is(error)) return error;
  const { code, message, retryAfterMs } = error;
  const headers = retryAfter(retryAfterMs);
  if (code === 'TOO_MANY') return new APIError('TOO_MANY_REQUESTS', { code, message }, headers);
  const status = code === 'INVALID' ? 'BAD_REQUEST' : 'SERVICE_UNAVAILABLE';
  return new APIError(status, { code, message }, headers);
}

function hashing(passwords: PasswordHash) {
  const translated = <Result>(work: Promise<Result>) =>
    work.catch((error: unknown) => {
      throw asApiError(error);
    });
  return {
    hash: (password: string) => translated(passwords.hash(password)),
    verify: ({ hash, password }: { hash: string; password: string }) =>
      translated(passwords.verify(hash, password)),
  };
}

interface ProviderTokens {
  readonly accessToken?: string | null | undefined;
  readonly idToken?: string | null | undefined;
}

function databaseHooks({ database, bus, clock, log, oidc }: AuthLibraryDeps) {
  // Discards the provider's tokens after a fresh authentication. The new session counts as
  // confirmed.
  const withoutTokens = async ({ accessToken, idToken }: ProviderTokens) => {
    const isOfProvider = (accessToken ?? idToken ?? '') !== '';
    if (isOfProvider && oidc?.askAgain && !isRecentlyAuthenticated(idToken ?? '', clock.wallMs())) {
      log.warn(
        'sign-in rejected: the provider did not confirm a recent authentication (auth_time)',
      );
      return false;
    }
    return { data: { accessToken: null, refreshToken: null, idToken: null } };
  };
  return {
    account: { create: { before: withoutTokens }, update: { before: withoutTokens } },
    session: {
      create: {
        before: async ({ userId }: { userId: string }) => {
          const user = await database.prisma.user.findUnique({ where: { id: userId } });
          if (user?.disabledAt !== null) throw disabled();
          if (user.expiresAt !== null && user.expiresAt.getTime() <= clock.wallMs())
            throw expired();
        },
      },
      delete: {
        after: async ({ id }: { id: string }) => bus.publish({ kind: 'access', sessionId: id }),
      },
    },
  };
}

function disabled(): APIError {
  return new APIError('FORBIDDEN', {
    code: 'ACCOUNT_DISABLED',
    message: 'This account is disabled. An admin can enable it again.',
  });
}

function expired(): APIError {
  return new APIError('FORBIDDEN', {
    code: 'ACCOUNT_EXPIRED',
    message: 'This account has expired. An admin can extend it.',
  });
}

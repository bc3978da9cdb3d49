import { AsyncLocalStorage } from 'node:async_hooks';
import { betterAuth } from 'better-auth';
import { symmetricDecrypt } from 'better-auth/crypto';
import { toNodeHandler } from 'better-auth/node';
import type { Database } from '@/server/db/database';
import type { Actor } from '@/server/platform/actor';
import { CLIENT_ADDRESS_HEADER } from '@/server/platform/client-address';
import { PROVEN_MS_MAX } from '@/server/platform/policy';
import { accountRules } from './account-rules';
import { type AuthLibraryDeps, authLibraryOptions } from './auth-library';
import { OIDC_PROVIDER } from './auth-paths';
import type { LoginLimiter } from './login-limiter';
import { discoverAuthentication, type OidcConfig, oidcPlugin } from './oidc';
import type { PasswordHash } from './password-hash';
import { handleProviderRequest, isProviderPath, providerUnreachable } from './provider-sign-in';
import { respondSafely } from './respond-safely';
import { type AuthenticatedSession, createSessionLookup } from './session-lookup';
import type { SessionStore } from './session-store';
import type { SignInJournal } from './sign-in-journal';
import { isTotpCode } from './totp';

export interface AuthDeps extends AuthLibraryDeps {
  readonly sessions: SessionStore;
  readonly limiter: LoginLimiter;
  readonly journal: SignInJournal;
}

export type Auth = ReturnType<typeof createAuth>;

/** Passwords, second factors, sessions and single sign-on, using better-auth. */
export function createAuth(deps: AuthDeps) {
  const { clock, database, oidc } = deps;
  const options = authLibraryOptions(deps);
  const recognised = createSessionLookup(deps);
  const credentials = credentialsIn(database, deps.passwords);
  const rules = accountRules({
    ...deps,
    actorOf,
    actorOfSession,
    strengthen: credentials.strengthen,
  });
  const library = betterAuth({ ...options, plugins: [...options.plugins, rules] });

  // Created on first use, so that password sign-in never waits for the provider.
  let provider: ((request: Request) => Promise<Response>) | undefined;
  const signedIn = new AsyncLocalStorage<string | undefined>();

  async function callProvider(config: OidcConfig, request: Request): Promise<Response> {
    if (provider === undefined) {
      const authentication = await discoverAuthentication(config);
      if (authentication === undefined) return providerUnreachable();
      const plugin = oidcPlugin(config, {
        authentication,
        signedInEmail: () => signedIn.getStore(),
      });
      provider = betterAuth({ ...options, plugins: [...options.plugins, plugin, rules] }).handler;
    }
    const actor = await actorOf(request.headers, request.headers.get(CLIENT_ADDRESS_HEADER) ?? '');
    const isRecent =
      actor?.source.kind === 'browser' && clock.wallMs() - actor.source.provenMs <= PROVEN_MS_MAX;
    return signedIn.run(isRecent ? actor.user.email : undefined, provider, request);
  }

  const answer = (request: Request) =>
    isProviderPath(new URL(request.url).pathname)
      ? handleProviderRequest(oidc && ((each) => callProvider(oidc, each)), request)
      : library.handler(request);

  async function actorOf(headers: Headers, address: string): Promise<Actor | undefined> {
    return (await recognise(headers, address))?.actor;
  }

  async function recognise(
    headers: Headers,
    address: string,
  ): Promise<AuthenticatedSession | undefined> {
    if (!headers.has('cookie')) return undefined;
    const found = await library.api.getSession({ headers, query: { disableRefresh: true } });
    return found === null ? undefined : recognised(found, address);
  }

  async function actorOfSession(token: string, address: string): Promise<Actor | undefined> {
    const { internalAdapter } = await library.$context;
    const found = await internalAdapter.findSession(token);
    return found === null ? undefined : (await recognised(found, address))?.actor;
  }

  return {
    /** Serves the `/api/auth/` paths listed in `auth-paths.ts`. */
    handle: toNodeHandler(respondSafely(answer, deps.log)),

    /** The available sign-in methods. */
    methods: () => ({ oidc: oidc === undefined ? null : { name: oidc.name }, twoFactor: true }),

    /** Authenticates a request by its session cookie. */
    actorOf,
    /** Like `actorOf`, but includes the expiry. */
    recognise,
    /** A user's password hash; `undefined` for single sign-on users. */
    passwordHashOf: credentials.hashOf,

    async hasSingleSignOn(userId: string): Promise<boolean> {
      const where = { userId, providerId: OIDC_PROVIDER };
      return (await database.prisma.account.count({ where })) > 0;
    },

    /** Verifies a TOTP code; false for users without a second factor. */
    async isCode(userId: string, code: string): Promise<boolean> {
      const kept = await secondFactorOf(database, userId);
      if (kept === undefined) return false;
      const { secretConfig } = await library.$context;
      const secret = await symmetricDecrypt({ key: secretConfig, data: kept });
      return isTotpCode(Buffer.from(secret), code, clock.wallMs());
    },
  };
}

/** The encrypted TOTP secret; `undefined` if absent or not yet verified. */
async function secondFactorOf(database: Database, userId: string): Promise<string | undefined> {
  const factor = await database.prisma.twoFactor.findFirst({ where: { userId, verified: true } });
  return factor?.secret;
}

function credentialsIn(database: Database, passwords: PasswordHash) {
  async function hashOf(userId: string): Promise<string | undefined> {
    const where = { userId, providerId: 'credential' };
    const account = await database.prisma.account.findFirst({ where });
    return account?.password ?? undefined;
  }

  return {
    hashOf,

    /** Upgrades a hash to the current cost. */
    async strengthen(userId: string, password: string): Promise<void> {
      const known = await hashOf(userId);
      if (known === undefined || !passwords.isOutdated(known)) return;
      await database.prisma.account.updateMany({
        where: { userId, providerId: 'credential', password: known },
        data: { password: await passwords.hash(password) },
      });
    },
  };
}

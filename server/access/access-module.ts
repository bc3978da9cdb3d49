import type { TokenScope } from '@/common/admin/api-token';
import type { Installation } from '@/common/admin/installation';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import { createAuth } from './auth/auth';
import { createAuthenticator, stillAllowed } from './auth/authenticator';
import { createLoginLimiter } from './auth/login-limiter';
import type { OidcConfig } from './auth/oidc';
import { createOpenConnections } from './auth/open-connections';
import { createPasswordHash, type PasswordCost } from './auth/password-hash';
import { openSecret } from './auth/secret';
import { createSessionStore } from './auth/session-store';
import { createSetUpService } from './auth/set-up-service';
import { createSignInJournal } from './auth/sign-in-journal';
import { createRecentTokens } from './tokens/recent-tokens';
import { createTokenLookup } from './tokens/token-lookup';
import { createTokenService } from './tokens/token-service';
import { createTokenStore } from './tokens/token-store';
import { createAccountService } from './users/account-service';
import { createInviteService } from './users/invite-service';
import { createUserService } from './users/user-service';
import { createUserStore } from './users/user-store';

export interface AccessModuleDeps {
  readonly lifecycle: Lifecycle;
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  readonly bus: Bus;
  readonly audit: AuditService;
  readonly timeline: TimelineService;
  /** The server's data directory. */
  readonly directory: string;
  readonly origin: string;
  readonly installation?: Installation | undefined;
  readonly oidc?: OidcConfig | undefined;
  /** Overrides the default password hashing cost. */
  readonly passwordCost?: PasswordCost | undefined;
  /** The available token scopes. */
  readonly scopes: readonly TokenScope[];
}

export type AccessModule = ReturnType<typeof openAccessModule>;

/** Creates the authentication and account services. */
export function openAccessModule(deps: AccessModuleDeps) {
  const { database, clock, directory, oidc } = deps;
  const log = deps.log.part('auth');
  const passwords = createPasswordHash(deps.passwordCost);
  const limiter = createLoginLimiter(database);
  const shared = {
    ...deps,
    log,
    passwords,
    limiter,
    sessions: createSessionStore(database),
    users: createUserStore(database),
    tokens: createTokenStore(database),
  };
  const journal = createSignInJournal(shared);
  const auth = createAuth({ ...shared, journal, oidc, secret: openSecret(directory) });
  const tokens = createTokenLookup(shared);
  const connections = createOpenConnections({
    ...shared,
    stillOpen: (actors) => stillAllowed(database, actors, clock.wallMs()),
  });
  const recentTokens = createRecentTokens({ clock, tokens, connections });
  deps.lifecycle.onStop(() => connections.stop());

  return {
    services: {
      account: createAccountService({ ...shared, auth }),
      auth,
      connections,
      doorkeeper: createAuthenticator({ auth, tokens, recentTokens }),
      invites: createInviteService(shared),
      setUp: createSetUpService(shared),
      tokens: createTokenService(shared),
      users: createUserService(shared),
    },
  };
}

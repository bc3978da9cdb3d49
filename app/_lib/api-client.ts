'use client';
import {
  createTRPCClient,
  createWSClient,
  httpBatchLink,
  splitLink,
  type TRPCClient,
  wsLink,
} from '@trpc/client';
import superjson from 'superjson';
import { CALL_BATCH_MAX } from '@/common/protocol/call-batch';
import type { AppRouter } from '@/server/api/app-router';
import { authSettled } from './auth-request';
import { reportConnection } from './live-store';
import { loginPath } from './local-path';
import { noResponseLink } from './no-response-link';
import { pageSocket } from './page-socket';
import { requestReauth } from './reauth';
import { reauthLink } from './reauth-link';
import { holdPageForInput } from './session-end';
import { isSigningOut } from './sign-out';
import { signedOutLink } from './signed-out-link';

const PATH = '/api/trpc';
const RETRY_MS_MIN = 250;
const RETRY_MS_MAX = 5_000;

export type ApiClient = TRPCClient<AppRouter>;

let inBrowser: ApiClient | undefined;

/**
 * One client and socket per page. Created outside React because a tree that suspends before
 * mounting recreates its state, which would open extra sockets.
 */
export function apiClient(): ApiClient {
  if (typeof window === 'undefined') return createTRPCClient<AppRouter>({ links: [http()] });
  inBrowser ??= createTRPCClient<AppRouter>({
    links: [
      signedOutLink(() => void redirectIfSignedOut()),
      reauthLink(requestReauth),
      splitLink({
        condition: (operation) => operation.type === 'subscription',
        true: wsLink({ client: socket(), transformer: superjson }),
        false: [noResponseLink, http()],
      }),
    ],
  });
  return inBrowser;
}

/** Node accepts 16 KiB of headers, and proxies often half that. */
const URL_LENGTH_MAX = 4_000;

/** Browser only: server rendering calls procedures in-process. */
function http() {
  return httpBatchLink<AppRouter>({
    url: PATH,
    transformer: superjson,
    maxURLLength: URL_LENGTH_MAX,
    maxItems: CALL_BATCH_MAX,
  });
}

function socket() {
  const scheme = location.protocol === 'https:' ? 'wss' : 'ws';
  const client = createWSClient({
    url: `${scheme}://${location.host}/ws`,
    WebSocket: pageSocket(),
    lazy: { enabled: true, closeMs: 10_000 },
    // Detects a hung server within seconds, even if the connection stays open.
    keepAlive: { enabled: true, intervalMs: 5_000, pongTimeoutMs: 3_000 },
    retryDelayMs: (attempt) => retryDelayMs(attempt, Math.random()),
  });
  client.connectionState.subscribe({
    next({ state, error }) {
      if (state === 'pending') reportConnection('open');
      else if (state === 'idle') reportConnection('idle');
      else reportConnection(error === null ? 'connecting' : 'lost');
      if (error !== null) void redirectIfSignedOut();
    },
  });
  return client;
}

/** Redirects to the login with a return path, unless already there. */
function goToLogin(): void {
  if (location.pathname !== '/login' && !isSigningOut()) {
    location.assign(loginPath(location.pathname + location.search));
  }
}

let asking = false;

/**
 * An unauthenticated response or closed socket may mean a sign-out elsewhere, or only that the
 * session was replaced, as when enabling two-factor authentication.
 */
async function redirectIfSignedOut(): Promise<void> {
  if (asking) return;
  asking = true;
  try {
    await authSettled();
    const user = await apiClient().auth.me.query();
    if (user === null && (isSigningOut() || !holdPageForInput())) goToLogin();
  } catch {
    // The server is unreachable, so the session state is unknown. The page shows the outage.
  } finally {
    asking = false;
  }
}

/**
 * Exponential backoff up to five seconds with 50% jitter, so that clients do not all reconnect at
 * once after a restart.
 * @param chance from 0 to 1
 */
export function retryDelayMs(attempt: number, chance: number): number {
  const delayMs = Math.min(RETRY_MS_MAX, RETRY_MS_MIN * 2 ** Math.min(attempt, 10));
  return delayMs * (0.5 + chance / 2);
}

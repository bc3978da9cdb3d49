import type { Clock } from '@/common/base/clock';
import type { AuthenticatedSession } from '../auth/session-lookup';
import type { TokenLookup } from './token-lookup';

/** Matches how long a socket can outlive its token if the revocation event is lost. */
const RETENTION_MS = 1_000;

export interface RecentTokensDeps {
  readonly clock: Clock;
  readonly tokens: TokenLookup;
  /** Increases with every permission change. */
  readonly connections: { readonly changes: number };
}

/**
 * Caches a token for one second or until permissions change. It is used only for metric reads,
 * where concurrent panels would each wait for the database.
 */
export function createRecentTokens(deps: RecentTokensDeps): TokenLookup {
  const { clock, tokens, connections } = deps;
  const begin = () => ({
    sinceMs: clock.nowMs(),
    changes: connections.changes,
    recognised: new Map<string, AuthenticatedSession>(),
  });
  let recent = begin();

  return async (text, address) => {
    if (clock.nowMs() - recent.sinceMs >= RETENTION_MS || connections.changes !== recent.changes) {
      recent = begin();
    }
    // Captured before the read, so that a result made stale by a change goes to the discarded
    // cache.
    const { recognised } = recent;
    const key = `${address} ${text}`;
    const known = recognised.get(key);
    if (known !== undefined && known.untilMs > clock.wallMs()) return known;
    const found = await tokens(text, address);
    recognised.set(key, found);
    return found;
  };
}

import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Actor, ActorSource } from '@/server/platform/actor';
import type { Bus, LiveEventOf } from '@/server/platform/live/bus';

/** A long-lived authenticated connection: a socket or a streaming response. */
export interface OpenConnection {
  readonly actor: Actor;
  /** The wall-clock expiry of its session or token. */
  readonly untilMs: number;
  /** Ends it at once; nothing is sent afterwards. */
  close(): void;
}

export interface OpenConnectionsDeps {
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
  /** Returns the actors whose credentials are still valid in the database. */
  readonly stillOpen: (actors: readonly Actor[]) => Promise<ReadonlySet<Actor>>;
}

/** Even distant expiries are polled, because the wall clock can jump. */
const POLL_INTERVAL_MS = 500;
/** Another server's event can be lost if the bus connection drops. */
const POLLS_PER_REVALIDATION = 30;

/**
 * Closes connections that lose their authorisation: immediately on a bus event, at the expiry of a
 * session or token, and within 15 seconds if another server's event was lost.
 */
export function createOpenConnections({ bus, clock, log, stillOpen }: OpenConnectionsDeps) {
  const open = new Set<OpenConnection>();
  const stopping = new AbortController();
  let changes = 0;
  let looks = 0;
  let cancel: Cancel | undefined;

  const closeWhere = (isSelected: (connection: OpenConnection) => boolean) =>
    closeSome(open, isSelected);

  function askSoon(): void {
    ask().catch((error: unknown) =>
      log.warn('failed to check permissions', { reason: messageOf(error) }),
    );
  }

  async function ask(): Promise<void> {
    const asked = [...open];
    const allowed = await stillOpen(asked.map(({ actor }) => actor));
    const refused = new Set(asked.filter(({ actor }) => !allowed.has(actor)));
    closeWhere((connection) => refused.has(connection));
  }

  function look(): void {
    const nowMs = clock.wallMs();
    closeWhere(({ untilMs }) => untilMs <= nowMs);
    looks += 1;
    if (looks % POLLS_PER_REVALIDATION === 0 && open.size > 0) askSoon();
    lookLater();
  }

  /** Schedules the next check no later than the earliest expiry. */
  function lookLater(): void {
    cancel?.();
    cancel = undefined;
    if (open.size === 0) return;
    const untilMs = Math.min(...[...open].map((connection) => connection.untilMs));
    const delayMs = Math.min(POLL_INTERVAL_MS, Math.max(0, untilMs - clock.wallMs()));
    cancel = clock.after(delayMs, look);
  }

  const listening = (async () => {
    for await (const events of bus.follow('access', stopping.signal)) {
      changes += events.length;
      for (const event of events) closeWhere(({ actor }) => concerns(event, actor));
    }
  })();

  const resyncing = (async () => {
    for await (const _ of bus.follow('resync', stopping.signal)) {
      changes += 1;
      askSoon();
    }
  })();

  return {
    open: open as ReadonlySet<OpenConnection>,
    /** Increases with every permission change. */
    get changes(): number {
      return changes;
    },

    /**
     * @param changesBefore the value of `changes` before the actor was read; if it differs now, the
     *   actor may be stale
     * @returns a callback for when the connection ends, or `undefined` if it is rejected
     */
    add(connection: OpenConnection, changesBefore: number): (() => void) | undefined {
      if (changesBefore !== changes) return undefined;
      open.add(connection);
      if (cancel === undefined || connection.untilMs < clock.wallMs() + POLL_INTERVAL_MS)
        lookLater();
      return () => open.delete(connection);
    },

    async stop(): Promise<void> {
      cancel?.();
      stopping.abort();
      await Promise.all([listening, resyncing]);
    },
  };
}

function closeSome(
  open: Set<OpenConnection>,
  isSelected: (connection: OpenConnection) => boolean,
): void {
  for (const connection of open) {
    if (!isSelected(connection)) continue;
    open.delete(connection);
    connection.close();
  }
}

function concerns(event: LiveEventOf<'access'>, { user, source }: Actor): boolean {
  if (event.userId !== undefined) return event.userId === user.id;
  return event.sessionId === sessionIdOf(source) || event.tokenId === tokenIdOf(source);
}

/** Two absent IDs must not compare equal. */
function sessionIdOf(source: ActorSource): string | null {
  return source.kind === 'browser' ? source.sessionId : null;
}

function tokenIdOf(source: ActorSource): string | null {
  return source.kind === 'token' ? source.tokenId : null;
}

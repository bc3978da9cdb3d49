import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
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
  const job = new Job({ clock, pauseMs: POLL_INTERVAL_MS, run: look });
  let changes = 0;
  let looks = 0;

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

  async function look(): Promise<number> {
    const nowMs = clock.wallMs();
    closeWhere(({ untilMs }) => untilMs <= nowMs);
    looks += 1;
    if (looks % POLLS_PER_REVALIDATION === 0 && open.size > 0) askSoon();
    return Math.min(...[...open].map(delayFor));
  }

  function delayFor({ untilMs }: OpenConnection): number {
    return Math.min(POLL_INTERVAL_MS, Math.max(0, untilMs - clock.wallMs()));
  }

  const listening = (async () => {
    for await (const events of bus.follow('access', job.signal)) {
      changes += events.length;
      for (const event of events) closeWhere(({ actor }) => concerns(event, actor));
    }
  })();

  const resyncing = (async () => {
    for await (const _ of bus.follow('resync', job.signal)) {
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
      job.wakeWithin(delayFor(connection));
      return () => open.delete(connection);
    },

    async stop(): Promise<void> {
      await Promise.all([job.stop(), listening, resyncing]);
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

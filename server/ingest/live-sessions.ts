import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { Admission } from '@/common/fleet/node';
import type { Bus, LiveEventOf } from '@/server/platform/live/bus';
import type { SessionStatus } from './session-store';
import { isEqual } from './verify-ticket';

/** Tracks this server's agent sessions, so that they can be terminated. */
export interface LiveSessions {
  /** Read this before authenticating a session, and pass it to `add` afterwards. */
  moment(): number;
  /** Ends the session immediately if the node's sessions were ended after `sinceMoment`. */
  add(session: LiveSession, sinceMoment: number): void;
  remove(session: Pick<LiveSession, 'nodeId' | 'sessionId'>): void;
  stop(): void;
}

export interface LiveSession {
  readonly nodeId: string;
  readonly sessionId: string;
  /** The admission state when the session opened. */
  readonly admission: Admission;
  /** The issued ticket; empty for a pending node. */
  readonly ticket: Uint8Array;
  close(reason: string): void;
}

export interface LiveSessionsDeps {
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
  readonly statuses: (nodeIds: readonly string[]) => Promise<ReadonlyMap<string, SessionStatus>>;
}

/** Polled, because messages from other servers can be lost. */
const POLL_INTERVAL_MS = 15_000;

/**
 * Ends a node's sessions, or all but its newest on any server, synchronously on bus events. The
 * database is checked after missed events and every fifteen seconds.
 */
export function createLiveSessions({ bus, clock, log, statuses }: LiveSessionsDeps): LiveSessions {
  const byNode = new Map<string, Map<string, LiveSession>>();
  const ended = new Map<string, { readonly moment: number; readonly reason: string }>();
  const onError = (reason: string) => log.warn('failed to check sessions', { reason });
  const job = new Job({ clock, pauseMs: POLL_INTERVAL_MS, run: look, onError });
  let moment = 0;

  function end({ nodeId, holder, reason }: LiveEventOf<'agent-session'>): void {
    moment += 1;
    ended.set(nodeId, { moment, reason });
    for (const session of byNode.get(nodeId)?.values() ?? []) {
      if (session.sessionId !== holder) session.close(reason);
    }
  }

  async function look(): Promise<number> {
    const looked = [...byNode.values()].flatMap((sessions) => [...sessions.values()]);
    if (looked.length === 0) return Number.POSITIVE_INFINITY;
    const found = await statuses([...byNode.keys()]);
    for (const session of looked) {
      const reason = whyOver(session, found.get(session.nodeId));
      if (reason !== undefined) session.close(reason);
    }
    return POLL_INTERVAL_MS;
  }

  async function follow(): Promise<void> {
    for await (const events of bus.follow('agent-session', job.signal)) events.forEach(end);
  }
  async function followGaps(): Promise<void> {
    for await (const _ of bus.follow('resync', job.signal)) void job.wake();
  }
  void follow();
  void followGaps();

  return {
    moment: () => moment,
    add(session, sinceMoment) {
      const sessions = byNode.get(session.nodeId) ?? new Map<string, LiveSession>();
      byNode.set(session.nodeId, sessions.set(session.sessionId, session));
      const end = ended.get(session.nodeId);
      if (end !== undefined && end.moment > sinceMoment) session.close(end.reason);
      job.wakeWithin(POLL_INTERVAL_MS);
    },
    remove({ nodeId, sessionId }) {
      const sessions = byNode.get(nodeId);
      sessions?.delete(sessionId);
      if (sessions?.size === 0) byNode.delete(nodeId);
    },
    stop: () => void job.stop(),
  };
}

function whyOver(session: LiveSession, found: SessionStatus | undefined): string | undefined {
  if (found === undefined) return 'the node was removed';
  if (found.admission !== session.admission) return `the node is now ${found.admission}`;
  const isNewest = found.ticket === null || isEqual(found.ticket, session.ticket);
  if (found.admission !== 'active' || isNewest) return undefined;
  return 'replaced by a newer connection from this node';
}

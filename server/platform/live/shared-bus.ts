import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { BODY_BYTES_MAX } from '@/server/db/channel';
import type { Database } from '@/server/db/database';
import type { TimelineStore } from '../timeline/timeline-store';
import type { Bus, LiveEvent } from './bus';
import { TimelineRelay } from './timeline-relay';

export interface SharedBusDeps {
  readonly bus: Bus;
  readonly database: Database;
  readonly entries: Pick<TimelineStore, 'find' | 'since'>;
  readonly log: Log;
}

export interface SharedBus {
  stop(): void;
}

const TOPIC = 'live';

const NODE_KINDS = [
  'node',
  'collectors',
  'desired',
  'checks',
  'groups',
  'members',
  'rules',
] as const;

/** Beyond this many nodes, fleet-wide watchers must wait for the next report. */
const NODES_MAX = 10_000;

/**
 * Connects the buses of servers that share a database. Timeline entries cross as IDs and are read
 * back. After missed events, watchers of nodes, desired state and the timeline reload.
 */
export async function shareBus({ bus, database, entries, log }: SharedBusDeps): Promise<SharedBus> {
  const { channel } = database;
  if (!channel.isShared) return { stop: () => undefined };
  const timeline = await TimelineRelay.start({ bus, database, entries, log });

  function receive(body: string): void {
    const message = JSON.parse(body) as BusMessage;
    if (message.kind === 'timeline') timeline.receive(message.id);
    else bus.deliver(message);
  }

  async function lookAgain(): Promise<void> {
    bus.deliver({ kind: 'resync' });
    await timeline.publishMissed();
    const rows = await database.prisma.node.findMany({ select: { id: true }, take: NODES_MAX });
    for (const { id: nodeId } of rows) {
      for (const kind of NODE_KINDS) bus.deliver({ kind, nodeId });
    }
  }

  const unfollow = channel.follow(TOPIC, {
    receive,
    missed: () => {
      lookAgain().catch((error: unknown) => {
        log.warn('failed to read events from other servers', { reason: messageOf(error) });
      });
    },
  });
  bus.forwardTo((event) => {
    if (event.kind === 'timeline') timeline.saw(event.entry.id);
    const body = JSON.stringify(toMessage(event));
    if (Buffer.byteLength(body) <= BODY_BYTES_MAX) channel.publish(TOPIC, body);
    else log.error('event too large to relay to other servers', { kind: event.kind });
  });
  return {
    stop() {
      unfollow();
      bus.forwardTo(undefined);
    },
  };
}

type BusMessage =
  | Exclude<LiveEvent, { readonly kind: 'timeline' }>
  | { readonly kind: 'timeline'; readonly id: string };

function toMessage(event: LiveEvent): BusMessage {
  return event.kind === 'timeline' ? { kind: 'timeline', id: event.entry.id } : event;
}

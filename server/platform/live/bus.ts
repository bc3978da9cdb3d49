import type { EnrolmentChange } from '@/common/fleet/enrolment';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { Mailbox } from './mailbox';

/** An event for pages or agents. Events are small; subscribers query for details. */
export type LiveEvent =
  | { readonly kind: 'node'; readonly nodeId: string }
  | { readonly kind: 'collectors'; readonly nodeId: string }
  | { readonly kind: 'desired'; readonly nodeId: string }
  /** Zone configuration changed for one node, or for all if empty. */
  | { readonly kind: 'zones'; readonly nodeId: string }
  /** A scope has a new pack revision. */
  | { readonly kind: 'packs'; readonly scope: string }
  /** A node reported its packs, rules or collector status. Not sent to other servers. */
  | { readonly kind: 'pack-use'; readonly nodeId: string }
  /** A node's check status, events or definitions, including packs. */
  | { readonly kind: 'checks'; readonly nodeId: string }
  /** A node's rule status or events. */
  | { readonly kind: 'rules'; readonly nodeId: string }
  /** Alerting needs a new result of these monitors, or of the devices with these node IDs. */
  | { readonly kind: 'probe'; readonly names: readonly string[] }
  | { readonly kind: 'poll'; readonly names: readonly string[] }
  /** The kill switch or waivers changed. */
  | { readonly kind: 'enforcement' }
  /** A request for an agent that is connected to another server. */
  | { readonly kind: 'question'; readonly nodeId: string; readonly id: string }
  /** A relayed request was forwarded to the agent, or got a response. */
  | {
      readonly kind: 'answer';
      readonly nodeId: string;
      readonly id: string;
      readonly isTaken: boolean;
    }
  /** A node's groups, detectors or roles. */
  | { readonly kind: 'groups'; readonly nodeId: string }
  /** A node's cluster report: members, events or round-trip times. */
  | { readonly kind: 'members'; readonly nodeId: string }
  /** The permissions of a user, session or token changed. */
  | {
      readonly kind: 'access';
      readonly userId?: string;
      readonly sessionId?: string;
      readonly tokenId?: string;
    }
  /** Events from other servers may have been missed, so subscribers must reload. */
  | { readonly kind: 'resync' }
  /** Ends a node's sessions except the holder's, or all if the holder is empty. */
  | {
      readonly kind: 'agent-session';
      readonly nodeId: string;
      readonly holder: string;
      readonly reason: string;
    }
  /** An enrolment request or decision. */
  | {
      readonly kind: 'enrolment';
      readonly what: EnrolmentChange;
      readonly nodeId: string;
      readonly name: string;
      readonly tokenId: string;
    }
  /**
   * An alerting change: incidents, deliveries, acknowledgements, settings, external alerts,
   * fallback logs or notifiers. `id` names the item, if any.
   */
  | {
      readonly kind: 'alerts';
      readonly what:
        | 'incident'
        | 'delivery'
        | 'acknowledgement'
        | 'settings'
        | 'outside'
        | 'told'
        | 'tellers';
      readonly id: string;
    }
  | { readonly kind: 'timeline'; readonly entry: TimelineEntry };

export type LiveEventOf<Kind extends LiveEvent['kind']> = Extract<LiveEvent, { kind: Kind }>;

type Listener = (key: string, event: LiveEvent) => void;

export type Bus = ReturnType<typeof createBus>;

/** Delivers events to current subscribers. */
export function createBus() {
  /**
   * By kind, and then by node, so that a report's events cost the same in a fleet of any size.
   * Listeners for all nodes have the empty ID.
   */
  const listeners = new Map<LiveEvent['kind'], Map<string, Set<Listener>>>();
  let forward: ((event: LiveEvent) => void) | undefined;

  function deliver(event: LiveEvent): void {
    const key = keyOf(event);
    for (const some of listenersOf(event)) for (const listener of some ?? []) listener(key, event);
  }

  function listenersOf(event: LiveEvent): Iterable<ReadonlySet<Listener> | undefined> {
    const byNode = listeners.get(event.kind);
    if (byNode === undefined) return [];
    return 'nodeId' in event && event.nodeId
      ? [byNode.get(''), byNode.get(event.nodeId)]
      : byNode.values();
  }

  function listen(kind: LiveEvent['kind'], nodeId: string, listener: Listener): void {
    const byNode = listeners.get(kind) ?? new Map<string, Set<Listener>>();
    listeners.set(kind, byNode.set(nodeId, (byNode.get(nodeId) ?? new Set()).add(listener)));
  }

  function unlisten(kind: LiveEvent['kind'], nodeId: string, listener: Listener): void {
    const some = listeners.get(kind)?.get(nodeId);
    if (some?.delete(listener) && some.size === 0) listeners.get(kind)?.delete(nodeId);
  }

  return {
    /** Publishes locally and to other servers. */
    publish(event: LiveEvent): void {
      deliver(event);
      forward?.(event);
    },

    /** Delivers another server's event locally. */
    deliver,

    /** Sets the forwarder to other servers; see `shareBus`. */
    forwardTo(next: ((event: LiveEvent) => void) | undefined): void {
      forward = next;
    },

    get listenerCount(): number {
      const sets = [...listeners.values()].flatMap((byNode) => [...byNode.values()]);
      return new Set(sets.flatMap((some) => [...some])).size;
    },

    /**
     * Streams event batches from this call until `signal` or the reader ends. A slow reader gets
     * only the newest event per node. Use `using` if work precedes the first `next`, to avoid
     * leaking the listener.
     * @param isWanted filters at publication, to avoid waking every reader
     * @param nodeId omits the events of other nodes
     */
    follow<Kind extends LiveEvent['kind']>(
      kinds: Kind | readonly Kind[],
      signal: AbortSignal | undefined,
      isWanted?: (event: LiveEventOf<Kind>) => boolean,
      nodeId = '',
    ): AsyncIterable<readonly LiveEventOf<Kind>[]> & Disposable {
      const wanted: readonly Kind[] = typeof kinds === 'string' ? [kinds] : kinds;
      const mailbox = new Mailbox<LiveEventOf<Kind>>(signal, {
        onClose() {
          for (const kind of wanted) unlisten(kind, nodeId, listener);
        },
      });
      const listener: Listener = (key, event) => {
        const own = event as LiveEventOf<Kind>;
        if (isWanted?.(own) ?? true) mailbox.put(key, own);
      };
      for (const kind of mailbox.isClosed ? [] : wanted) listen(kind, nodeId, listener);
      return mailbox;
    },
  };
}

function keyOf(event: LiveEvent): string {
  if (event.kind === 'timeline') return event.entry.id;
  if (event.kind === 'resync' || event.kind === 'enforcement') return '';
  if (event.kind === 'enrolment') return `${event.nodeId} ${event.tokenId} ${event.what}`;
  if (event.kind === 'question') return event.id;
  if (event.kind === 'alerts') return `${event.what} ${event.id}`;
  if ('names' in event) return event.names.join();
  if (event.kind === 'packs') return event.scope;
  if (event.kind === 'answer') return `${event.id} ${event.isTaken}`;
  if (event.kind !== 'access') return event.nodeId;
  return [event.userId, event.sessionId, event.tokenId].join(' ');
}

import { z } from 'zod';
import { presenceOf } from '@/agent/cluster/dns/service-catalog';
import type { ZonePeers } from '@/agent/cluster/zone-peers';
import { mapConcurrently } from '@/agent/collectors/network/map-concurrently';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { MemberMetadata, MemberView } from '@/common/fleet/member';
import { CHANGING_GROUP } from '@/common/fleet/patch';

const DRAIN_TOPIC = 'drain';
const PARALLEL_MAX = 16;
/** Each script of a pass would otherwise ask the whole zone again. */
const UNLISTED_MS = 10_000;

const drainRequest = z.discriminatedUnion('ask', [
  /** The response is the peer's own ticket, or null. */
  z.object({ ask: z.literal('ticket'), ticket: z.number() }),
  /** Whether a generated file lists the members of one of these services. */
  z.object({ ask: z.literal('lists'), services: z.string().array().max(200) }),
  /** What the generated files still wait for; empty once they follow the sender's state. */
  z.object({ ask: z.literal('sync'), ticket: z.number(), isDraining: z.boolean() }),
]);
type DrainRequest = z.infer<typeof drainRequest>;

export interface DrainPeersDeps {
  readonly clock: Clock;
  readonly peers: Pick<ZonePeers, 'selfId' | 'zone' | 'serve' | 'request'>;
  members(): readonly MemberView[];
  /** Whether one of this host's generators lists the members of one of these services. */
  lists(services: readonly string[]): boolean;
  /** @returns what this host's generated files still wait for */
  sync(nodeId: string, isDraining: boolean): Promise<string>;
}

interface Sync {
  readonly key: string;
  isRunning: boolean;
  waitsFor: string;
}

/**
 * Coordinates drains within a zone, without a server. Members go in the order of their tickets. A
 * new ticket is higher than any that this member was shown, so clock skew cannot admit two at once.
 */
export class DrainPeers {
  readonly #deps: DrainPeersDeps;
  /** The last request of each member for this host's generated files. */
  readonly #syncs = new Map<string, Sync>();
  /** When the zone last had no list of a service. */
  readonly #unlistedMs = new Map<string, number>();
  #ticket: number | null = null;
  #highestTicket = 0;

  constructor(deps: DrainPeersDeps) {
    this.#deps = deps;
    deps.peers.serve(DRAIN_TOPIC, ({ id }, body) => {
      const { data } = drainRequest.safeParse(body);
      return data && { value: this.#respond(id, data) };
    });
  }

  /** @param isDrained the host is already out of service, so it is ahead of all others */
  joinQueue(isDrained: boolean): void {
    const nowMs = this.#deps.clock.wallMs();
    this.#ticket = isDrained ? -nowMs : Math.max(nowMs, this.#highestTicket + 1);
  }

  leaveQueue(): void {
    this.#ticket = null;
  }

  /** The IDs of those of these members whose turn comes first. */
  async findAhead(memberIds: readonly string[]): Promise<string[]> {
    const { selfId } = this.#deps.peers;
    const ticket = this.#ticket ?? 0;
    const members = this.#reachable().filter(({ id }) => id !== selfId && memberIds.includes(id));
    const ahead = await mapConcurrently(PARALLEL_MAX, members, async ({ id, groups }) => {
      const theirs = await this.#ask(id, { ask: 'ticket', ticket });
      if (typeof theirs !== 'number')
        return theirs === undefined && groups.includes(CHANGING_GROUP) ? [id] : [];
      return theirs < ticket || (theirs === ticket && id < selfId) ? [id] : [];
    });
    return ahead.flat();
  }

  /** Whether a generated file in the zone lists the members of one of these services. */
  async isListed(names: readonly string[]): Promise<boolean> {
    const { clock } = this.#deps;
    const services = names.filter(
      (name) =>
        clock.nowMs() - (this.#unlistedMs.get(name) ?? Number.NEGATIVE_INFINITY) >= UNLISTED_MS,
    );
    if (services.length === 0) return false;
    let isListed = false;
    await mapConcurrently(PARALLEL_MAX, this.#reachable(), async ({ id }) => {
      if (!isListed && (await this.#ask(id, { ask: 'lists', services })) === true) isListed = true;
    });
    if (!isListed) for (const name of services) this.#unlistedMs.set(name, clock.nowMs());
    return isListed;
  }

  /**
   * Asks the zone's nodes whether their generated files follow this host's state.
   * @param synced the nodes that have confirmed; others are added to it
   * @returns what is still missing
   */
  async sync(isDraining: boolean, synced: Set<string>): Promise<string | undefined> {
    const request = { ask: 'sync', ticket: this.#ticket ?? 0, isDraining } as const;
    const members = this.#reachable().filter(({ id }) => !synced.has(id));
    let missing: string | undefined;
    await mapConcurrently(PARALLEL_MAX, members, async ({ id, name }) => {
      const waitsFor = await this.#ask(id, request);
      if (waitsFor === '') synced.add(id);
      else missing ??= `${name}: ${String(waitsFor ?? 'no response').slice(0, 400)}`;
    });
    return missing;
  }

  /** Agents before 0.5.0 neither drain for a change nor drop a member that does. */
  #reachable(): MemberMetadata[] {
    const { clock, peers, members } = this.#deps;
    return members()
      .filter((view) => ['up', 'restarting'].includes(presenceOf(view, clock.wallMs())))
      .map(({ metadata }) => metadata)
      .filter(({ zone, agentVersion }) => zone === peers.zone && !/^0\.[1-4]\./.test(agentVersion));
  }

  /** @returns undefined without a response */
  #ask(id: string, request: DrainRequest): Promise<unknown> {
    return this.#deps.peers.request(id, DRAIN_TOPIC, request).then(
      (response) => Object(response).value,
      () => undefined,
    );
  }

  #respond(nodeId: string, request: DrainRequest): number | boolean | string | null {
    if (request.ask === 'lists') return this.#deps.lists(request.services);
    if (request.ask === 'sync') return this.#sync(nodeId, request);
    this.#highestTicket = Math.max(this.#highestTicket, request.ticket);
    return this.#ticket;
  }

  /** A handler cannot wait, so the sender gets the result when it asks again. */
  #sync(nodeId: string, { ticket, isDraining }: Extract<DrainRequest, { ask: 'sync' }>): string {
    const key = `${ticket} ${isDraining}`;
    const known = this.#syncs.get(nodeId);
    const sync =
      known?.key === key
        ? known
        : { key, isRunning: false, waitsFor: 'its generators are running' };
    this.#syncs.set(nodeId, sync);
    if (sync.isRunning || sync.waitsFor === '') return sync.waitsFor;
    sync.isRunning = true;
    void this.#deps
      .sync(nodeId, isDraining)
      .catch(messageOf)
      .then((waitsFor) => Object.assign(sync, { waitsFor, isRunning: false }));
    return sync.waitsFor;
  }
}

import { AppError } from '@/common/base/errors';
import type { MemberMetadata } from '@/common/fleet/member';
import type { Cluster } from './cluster';
import type { RpcHandler } from './peer-rpc';

/** Requests between the members of this agent's zone, by node ID. This node is one of them. */
export class ZonePeers {
  readonly selfId: string;
  readonly #cluster: Cluster;
  readonly #handlers = new Map<string, RpcHandler>();

  constructor(cluster: Cluster, selfId: string) {
    this.#cluster = cluster;
    this.selfId = selfId;
  }

  get zone(): string {
    return this.#cluster.zone;
  }

  /** Includes suspected members. Empty while gossip is not running. */
  alive(): readonly MemberMetadata[] {
    return (this.#cluster.membership?.members() ?? [])
      .filter(
        ({ metadata, state }) =>
          metadata.zone === this.zone && ['alive', 'suspect'].includes(state),
      )
      .map(({ metadata }) => metadata);
  }

  /** Whether it has left the cluster or moved to another zone, as opposed to having failed. */
  hasLeft(id: string): boolean {
    if (this.isRevoked(id)) return true;
    const member = this.#cluster.membership?.find(id);
    return member !== undefined && (member.state === 'left' || member.metadata.zone !== this.zone);
  }

  /** Whether the server has revoked or removed it. */
  isRevoked(id: string): boolean {
    return this.#cluster.isRevoked(id);
  }

  nameOf(id: string): string {
    return this.#cluster.membership?.find(id)?.metadata.name ?? id;
  }

  /** `undefined` if this node does not know the member. */
  versionOf(id: string): string | undefined {
    return this.#cluster.membership?.find(id)?.metadata.agentVersion;
  }

  /** Handles a topic for members of this zone. A member that left may still have the zone key. */
  serve(topic: string, handler: RpcHandler): void {
    this.#handlers.set(topic, handler);
    this.#cluster.serve(topic, (from, body) => {
      const sender = this.#cluster.membership?.find(from.id);
      const isMember = sender?.metadata.zone === this.zone && sender.state !== 'left';
      return isMember ? handler(from, body) : undefined;
    });
  }

  /** @throws {AppError} UNREACHABLE if the member does not respond or does not serve the topic */
  async request(id: string, topic: string, body: unknown): Promise<unknown> {
    if (id === this.selfId) {
      const response = this.#handlers.get(topic)?.({ id }, body);
      if (response !== undefined) return response;
      throw new AppError('UNREACHABLE', `This node does not serve ${topic} requests.`);
    }
    const { gossip, wire } = this.#cluster.requireGossip();
    const member = gossip.find(id);
    if (member === undefined) throw new AppError('UNREACHABLE', `Member ${id} not found.`);
    return wire.rpc.send(member.metadata, topic, body);
  }
}

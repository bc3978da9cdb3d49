import type { MemberMetadata } from '@/common/fleet/member';

/**
 * A request's sender, authenticated by its node key. Encryption proves only possession of the zone
 * key.
 */
export interface RpcSender {
  readonly id: string;
}

/** The recipient of a request: one run of one member. */
export type RpcReceiver = Pick<MemberMetadata, 'id' | 'bootEpochMs' | 'addresses'>;

/**
 * Handles a request from the same component of another agent.
 * @returns plain data, synchronously
 */
export type RpcHandler = (from: RpcSender, body: unknown) => unknown;

/**
 * Request-response between two members, for payloads too large for an event. Both are plain data of
 * up to a few megabytes, encrypted with the zone key.
 */
export interface PeerRpc {
  /**
   * @param topic the target component, such as `alerts`
   * @throws {AppError} UNREACHABLE on timeout, or if the peer does not serve the topic
   */
  send(to: RpcReceiver, topic: string, body: unknown): Promise<unknown>;
  /** Registers the handler of a topic. */
  serve(topic: string, answer: RpcHandler): void;
}

import type { MemberMetadata } from '@/common/fleet/member';

/** Who wrote a letter: its own key says so, since the seal shows no more than that of the zone. */
export interface RpcSender {
  readonly id: string;
}

/** The recipient of a request: one run of one member. */
export type RpcReceiver = Pick<MemberMetadata, 'id' | 'bootEpochMs' | 'addresses'>;

/** What a part of this agent is asked by the same part of another. @returns at once, as plain data */
export type RpcHandler = (from: RpcSender, body: unknown) => unknown;

/**
 * One question and its answer between two members, for parts of the agent that have more to say than
 * an event holds. Both are plain data, sealed with the zone's key, up to a few megabytes.
 */
export interface PeerRpc {
  /**
   * @param topic which part it is for, such as `alerts`
   * @throws {AppError} UNREACHABLE when nobody answers in time, or nobody there knows the topic
   */
  send(to: RpcReceiver, topic: string, body: unknown): Promise<unknown>;
  /** From now on what comes for this topic goes there. */
  serve(topic: string, answer: RpcHandler): void;
}

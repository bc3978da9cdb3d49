import { randomUUID } from 'node:crypto';
import { chunked } from '@/common/base/chunked';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { type RaftStatus, raftStatus } from '@/common/fleet/raft-status';
import type { ZonePeers } from '../zone-peers';
import type { LockResult } from './lock-table';
import { type LeaderOperation, RAFT_TOPIC, type RaftCall, submission } from './raft-protocol';

/** Shorter than the transport's, so that an unreachable leader does not use up a lease. */
const CALL_MS_MAX = 1_500;
const PARALLEL_MAX = 32;

/** Finds the zone's leader and submits operations to it, from voters and other nodes alike. */
export class RaftClient {
  readonly #peers: ZonePeers;
  readonly #clock: Clock;
  #leaderId: string | undefined;
  #voterIds: readonly string[] = [];

  constructor(peers: ZonePeers, clock: Clock) {
    this.#peers = peers;
    this.#clock = clock;
  }

  /** @returns undefined if the node does not respond in time or has Raft disabled */
  call(id: string, call: RaftCall): Promise<unknown> {
    return new Promise((resolve) => {
      const cancel = this.#clock.after(CALL_MS_MAX, () => resolve(undefined));
      void this.#peers
        .request(id, RAFT_TOPIC, call)
        .then(resolve, () => resolve(undefined))
        .finally(cancel);
    });
  }

  async statusOf(id: string): Promise<RaftStatus | undefined> {
    return raftStatus.safeParse(await this.call(id, { call: 'status' })).data;
  }

  /** The leader's status. Without one, that of another node in a cluster, if there is any. */
  async discover(): Promise<RaftStatus | undefined> {
    const { selfId } = this.#peers;
    const alive = this.#peers.alive().map(({ id }) => id);
    const ids = [...new Set([selfId, ...this.#voterIds, ...alive])];
    let fallback: RaftStatus | undefined;
    for (const batch of chunked(ids, PARALLEL_MAX)) {
      const requests = batch.map(async (id) => {
        const status = await this.statusOf(id);
        if (status?.leader) return status;
        if (status?.cluster) fallback ??= status;
        throw new Error('not the leader');
      });
      const status = await Promise.any(requests).catch(() => undefined);
      this.#leaderId = status?.leader?.id;
      this.#voterIds = (status ?? fallback)?.voters.map(({ id }) => id) ?? this.#voterIds;
      if (status !== undefined) return status;
    }
    return fallback;
  }

  /** @throws {AppError} UNREACHABLE if it is not committed in time; it may still take effect */
  async submit(operation: LeaderOperation, timeoutMs: number): Promise<LockResult> {
    const deadlineMs = this.#clock.nowMs() + timeoutMs;
    let id = randomUUID();
    while (this.#clock.nowMs() < deadlineMs) {
      if (this.#leaderId === undefined) await this.discover();
      const leaderId = this.#leaderId;
      const body = leaderId && (await this.call(leaderId, { call: 'submit', id, operation }));
      const result = submission.safeParse(body).data ?? { is: 'not-leader' };
      if (result.is !== 'pending' && result.is !== 'not-leader') return result as LockResult;
      if (result.is === 'not-leader') {
        this.#leaderId = undefined;
        id = randomUUID();
      }
      const pauseMs = result.is === 'pending' ? 15 : 100;
      await new Promise<void>((resolve) => this.#clock.after(pauseMs, resolve));
    }
    throw new AppError('UNREACHABLE', 'No Raft leader is reachable. See "opsbro raft state".');
  }
}

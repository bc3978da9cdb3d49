import { BoundedCache } from '@/common/base/bounded-cache';
import type { Clock } from '@/common/base/clock';
import { HOUR_MS } from '@/common/base/duration';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { ZonePeers } from '../zone-peers';
import { LeaseExpiry } from './lease-expiry';
import type { LockResult } from './lock-table';
import { RaftFile, type StoredRaft } from './raft-file';
import { RaftLog } from './raft-log';
import { raftResponse, VOTERS_MAX } from './raft-messages';
import { RaftNode } from './raft-node';
import { type LeaderOperation, RAFT_TOPIC, type RaftCall, type Submission } from './raft-protocol';

const SNAPSHOT_EVERY = 512;
const RESPONSIVE_MS = 1_000;

export interface RaftReplicaDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly peers: ZonePeers;
  readonly path: string;
  /** Runs a step of this replica unless it was replaced, and stops it if storage fails. */
  guard(replica: RaftReplica, step: () => void): void;
}

/** This node's part of one cluster: the core, connected to the disk and the zone's peers. */
export class RaftReplica {
  readonly cluster: string;
  readonly node: RaftNode;
  readonly log: RaftLog;
  readonly file: RaftFile;
  /** When this node first saw the leader of each recent term. */
  electionsMs: readonly number[] = [];
  readonly #deps: RaftReplicaDeps;
  readonly expiry: LeaseExpiry;
  readonly #submissions = new BoundedCache<string, Submission>(4_096);
  #electedTerm = 0;

  constructor(stored: StoredRaft, deps: RaftReplicaDeps) {
    const { clock, random, peers } = deps;
    const { cluster } = stored;
    this.#deps = deps;
    this.cluster = cluster;
    this.file = new RaftFile(deps.path, stored, clock);
    this.log = new RaftLog(stored.state, this.file);
    this.node = new RaftNode({
      id: peers.selfId,
      clock,
      random,
      log: this.log,
      snapshotEvery: SNAPSHOT_EVERY,
      send: (to, request, done) => {
        peers
          .request(to, RAFT_TOPIC, { call: 'message', cluster, request } satisfies RaftCall)
          .then((body) => raftResponse.parse(body))
          .then((response) => deps.guard(this, () => done(response)))
          // Raft retries by itself, and the status shows who does not respond.
          .catch(() => undefined);
      },
    });
    this.expiry = new LeaseExpiry(this.node, clock);
  }

  tick(): void {
    const { node } = this;
    const { clock, log, peers } = this.#deps;
    node.tick();
    this.expiry.tick();
    if (node.leader === undefined || node.term === this.#electedTerm) return;
    const nowMs = clock.nowMs();
    this.#electedTerm = node.term;
    this.electionsMs = [...this.electionsMs.filter((atMs) => nowMs - atMs < HOUR_MS), nowMs];
    log.info('leader elected', { leader: peers.nameOf(node.leader), term: node.term });
  }

  /** Meaningful on the leader only. */
  isResponsive(id: string): boolean {
    const sinceMs = this.#deps.clock.nowMs() - RESPONSIVE_MS;
    const acknowledgedMs = this.node.progress.get(id)?.acknowledgedMs ?? sinceMs;
    return id === this.#deps.peers.selfId || acknowledgedMs > sinceMs;
  }

  /** Starts an operation, or returns its progress if the ID is known. */
  submit(id: string, operation: LeaderOperation): Submission {
    const known = this.#submissions.get(id);
    if (known !== undefined) return known;
    if (this.node.role !== 'leader') return { is: 'not-leader' };
    const done = (result: LockResult | undefined) =>
      void this.#submissions.put(id, result ?? { is: 'not-leader' });
    const early = this.#resultWithoutLog(operation);
    if (early !== undefined) return early;
    const isStarted =
      'node' in operation
        ? this.node.changeVoter(operation.op, operation.node, done)
        : this.node.propose(operation, done);
    if (!isStarted) return { is: 'pending' };
    return this.#submissions.get(id) ?? this.#submissions.put(id, { is: 'pending' });
  }

  #resultWithoutLog(operation: LeaderOperation): Submission | undefined {
    const { node } = this;
    // Waiting clients retry often, which should not cost a disk write on every voter.
    if (operation.op === 'acquire' && node.hasLeaderLease) return node.locks.obstacleTo(operation);
    if (!('node' in operation)) return undefined;
    const others = node.voters.filter((id) => id !== operation.node);
    if (operation.op === 'remove') {
      const hasQuorum = others.filter((id) => this.isResponsive(id)).length > others.length / 2;
      return hasQuorum ? undefined : conflict('the remaining voters would have no quorum');
    }
    if (others.length >= VOTERS_MAX) return conflict(`the limit is ${VOTERS_MAX} voters`);
    const isReady = operation.node === this.#deps.peers.selfId || node.catchUp(operation.node);
    return isReady ? undefined : { is: 'pending' };
  }
}

function conflict(reason: string): Submission {
  return { is: 'conflict', reason };
}

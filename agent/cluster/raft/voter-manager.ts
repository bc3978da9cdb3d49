import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import { RAFT_VOTERS_MIN, type RaftStatus } from '@/common/fleet/raft-status';
import type { ZonePeers } from '../zone-peers';
import { supersedes } from './cluster-lifecycle';
import type { RaftClient } from './raft-client';

/** Longer than a reboot or an agent upgrade. */
const REPLACE_AFTER_MS = 300_000;
/** Limits the requests per round in a large zone. */
const CANDIDATES_MAX = 16;

export interface VoterManagerDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly peers: ZonePeers;
  readonly client: RaftClient;
  changeVoter(op: 'add' | 'remove', id: string): Promise<void>;
}

/**
 * Maintains the voters of a zone whose Raft switch is on. Every change goes through the leader's
 * log, so it needs a quorum and cannot split the cluster.
 */
export class VoterManager {
  readonly #deps: VoterManagerDeps;
  #term = 0;
  #unresponsiveSinceMs: ReadonlyMap<string, number> = new Map();

  constructor(deps: VoterManagerDeps) {
    this.#deps = deps;
  }

  /**
   * Removes or replaces one voter, or adds a missing one.
   * @param status this node's own, as the leader
   * @throws {AppError} if a change fails
   */
  async reconcile(status: RaftStatus): Promise<void> {
    this.#track(status);
    for (const [id, sinceMs] of this.#unresponsiveSinceMs) {
      if (await this.#replace(id, sinceMs, status)) return;
    }
    const spare = status.voters.length < RAFT_VOTERS_MIN ? await this.findSpare(status) : undefined;
    if (spare !== undefined) await this.#change('add', spare);
  }

  /**
   * For a zone whose voters are managed by hand. A revoked voter cannot return.
   * @throws {AppError} if a change fails
   */
  async removeRevoked({ voters }: RaftStatus): Promise<void> {
    const { peers } = this.#deps;
    for (const { id } of voters)
      if (id !== peers.selfId && peers.isRevoked(id)) await this.#change('remove', id);
  }

  /** A random member that runs Raft, does not vote and belongs to no other cluster. */
  async findSpare({ cluster, voters }: RaftStatus): Promise<string | undefined> {
    const { peers, random, client } = this.#deps;
    const candidates = peers
      .alive()
      .filter(({ id }) => !voters.some((voter) => voter.id === id))
      .map(({ id }) => ({ id, order: random.next() }))
      .sort((one, other) => one.order - other.order)
      .slice(0, CANDIDATES_MAX);
    const statuses = await Promise.all(candidates.map(({ id }) => client.statusOf(id)));
    const mayJoin = (own: string): boolean =>
      own === '' || own === cluster || supersedes(cluster, own);
    return candidates[statuses.findIndex((each) => each && mayJoin(each.cluster))]?.id;
  }

  /** @returns whether the unresponsive voter was removed */
  async #replace(id: string, sinceMs: number, status: RaftStatus): Promise<boolean> {
    const { clock, peers, client } = this.#deps;
    const hasLeft = peers.hasLeft(id);
    const hasLostLog = !hasLeft && (await client.statusOf(id))?.cluster === '';
    if (!hasLeft && !hasLostLog && clock.nowMs() - sinceMs < REPLACE_AFTER_MS) return false;
    const replacement = hasLostLog ? id : await this.findSpare(status);
    // Without a replacement, a failed voter is worth keeping, because it may return.
    if (!hasLeft && replacement === undefined) return false;
    await this.#change('remove', id);
    if (replacement !== undefined) await this.#change('add', replacement);
    return true;
  }

  #track({ term, voters }: RaftStatus): void {
    const nowMs = this.#deps.clock.nowMs();
    const known = term === this.#term ? this.#unresponsiveSinceMs : undefined;
    const unresponsive = voters.filter(({ isResponsive }) => !isResponsive);
    this.#term = term;
    this.#unresponsiveSinceMs = new Map(
      unresponsive.map(({ id }) => [id, known?.get(id) ?? nowMs]),
    );
  }

  async #change(op: 'add' | 'remove', id: string): Promise<void> {
    const { log, peers } = this.#deps;
    await this.#deps.changeVoter(op, id);
    log.info(op === 'add' ? 'voter added' : 'voter removed', { voter: peers.nameOf(id) });
  }
}

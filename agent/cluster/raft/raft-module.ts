import type { AgentModule } from '@/agent/platform/agent-module';
import type { Cancel, Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { RaftStatus } from '@/common/fleet/raft-status';
import type { ZoneModules } from '@/common/protocol/zone-config';
import type { ZonePeers } from '../zone-peers';
import { initialState, newClusterId, recovered, supersedes } from './cluster-lifecycle';
import { describeRaft, NO_CLUSTER } from './describe-raft';
import { type LockResult, lockRequest, RECOVERY_LOCK } from './lock-table';
import { RaftClient } from './raft-client';
import { readRaftFile, type StoredRaft } from './raft-file';
import { VOTERS_MAX } from './raft-messages';
import { TICK_MS } from './raft-node';
import { raftLogPath } from './raft-paths';
import { RAFT_TOPIC, type RaftCall, raftCall } from './raft-protocol';
import { RaftReplica } from './raft-replica';
import { VoterManager } from './voter-manager';

const LOCK_MS_MAX = 3_000;
const CHANGE_MS_MAX = 15_000;
const MAINTENANCE_MS = 5_000;
/** The term of a new cluster before its first election. */
const FIRST_TERM = 1;

export interface RaftModuleDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly config: { readonly dataDirectory: string };
  readonly peers: ZonePeers;
  readonly cluster: { readonly serverZone: string };
  /** The switches of the zone that the server assigned. */
  zoneModules(): ZoneModules;
}

/** Raft for this node's zone. Its operations throw {AppError} with the reason. */
export class RaftModule implements AgentModule {
  readonly #deps: RaftModuleDeps;
  readonly #client: RaftClient;
  readonly #counters = { messages: 0, malformed: 0, otherCluster: 0 };
  readonly #voters: VoterManager;
  readonly #maintenance: Job;
  #zone = '';
  #replica: RaftReplica | undefined;
  #failure = '';
  #bootstrapError = '';
  /** The leader no longer lists this node, whose log predates its removal. */
  #isRemoved = false;
  /** Declines invitations, or the leader might add this node again. */
  #isResigning = false;
  #cancelTick: Cancel | undefined;

  /** @throws {AppError} INVALID if the log is damaged */
  constructor(deps: RaftModuleDeps) {
    this.#deps = deps;
    this.#client = new RaftClient(deps.peers, deps.clock);
    this.#openZone();
    deps.peers.serve(RAFT_TOPIC, ({ id }, body) => this.#guard(() => this.#handle(id, body)));
    this.#tick();
    this.#voters = new VoterManager({
      ...deps,
      client: this.#client,
      changeVoter: (op, id) => this.changeVoter(op, id),
    });
    this.#maintenance = new Job({
      clock: deps.clock,
      pauseMs: MAINTENANCE_MS,
      run: () => this.#maintain(),
      onError: (reason) => deps.log.warn('failed to update the voters', { reason }),
    }).start();
  }

  /** Why this node cannot create the cluster that the server requested; otherwise empty. */
  get bootstrapError(): string {
    return this.#bootstrapError;
  }

  get isLeader(): boolean {
    return this.#replica?.node.hasLeaderLease ?? false;
  }

  /** Why this voter cannot serve locks; empty if it can, or is no voter. */
  get problem(): string {
    const node = this.#replica?.node;
    if (this.#failure !== '') return `Raft in ${this.#zone} has lost a voter. ${this.#failure}`;
    if (!this.#isVoter || node?.leader !== undefined || this.#isRemoved) return '';
    return `Raft in ${this.#zone} has no leader, so locks and leader-only jobs have stopped; see "opsbro raft state"`;
  }

  /** The leader's view of the cluster with this node's role, or the local view without a leader. */
  async state(): Promise<RaftStatus> {
    const found = await this.#client.discover();
    const own = this.#describe();
    const status = found?.leader || own.cluster === '' ? (found ?? own) : own;
    const isVoter = status.voters.some(({ id }) => id === this.#deps.peers.selfId);
    const warnings = [this.#failure || [], status.warnings].flat();
    return { ...status, state: isVoter ? own.state : 'client', warnings };
  }

  async lock(body: unknown): Promise<LockResult> {
    const request = lockRequest.safeParse(body);
    if (request.data?.name === RECOVERY_LOCK) {
      throw new AppError('INVALID', `The lock name ${RECOVERY_LOCK} is reserved. Use another.`);
    }
    if (request.success) return this.#client.submit(request.data, LOCK_MS_MAX);
    const [issue] = request.error.issues;
    throw new AppError(
      'INVALID',
      `Invalid lock request: ${issue?.path.join('.')}: ${issue?.message}.`,
    );
  }

  async bootstrap(voters: string[]): Promise<void> {
    if (![3, 5].includes(voters.length) || new Set(voters).size < voters.length) {
      throw new AppError('INVALID', 'Specify 3 or 5 different nodes.');
    }
    if ((await this.#client.discover()) !== undefined) {
      throw new AppError(
        'CONFLICT',
        'This zone already has a Raft cluster. See "opsbro raft state".',
      );
    }
    for (const id of voters) {
      if ((await this.#client.statusOf(id))?.cluster !== '') throw this.#unavailable(id);
    }
    const cluster = newClusterId();
    // In a fixed order, so that the first shared node decides between concurrent bootstraps.
    for (const id of voters.toSorted()) await this.#invite(id, { call: 'join', cluster, voters });
  }

  async changeVoter(op: 'add' | 'remove', node: string): Promise<void> {
    const { cluster, leader, voters } = await this.state();
    const name = this.#deps.peers.nameOf(node);
    if (leader === null) throw new AppError('CONFLICT', 'Changing voters requires a leader.');
    if (voters.some(({ id }) => id === node) === (op === 'add')) {
      throw new AppError('CONFLICT', `${name} is ${op === 'add' ? 'already' : 'not'} a voter.`);
    }
    if (op === 'add') await this.#invite(node, { call: 'join', cluster, voters: [] });
    await this.#submitChange(op, node);
  }

  /** Gives up this node's vote. In a managed zone, another node takes it if possible. */
  async resign(): Promise<void> {
    if (!this.#isVoter) return;
    const { peers, log } = this.#deps;
    this.#isResigning = true;
    try {
      const status = await this.state();
      if (!status.voters.some(({ id }) => id === peers.selfId)) return;
      const spare = this.#isManaged ? await this.#voters.findSpare(status) : undefined;
      const addSpare = async (): Promise<void> => {
        if (spare === undefined) return;
        await this.changeVoter('add', spare).catch((error: unknown) =>
          log.warn('failed to add a replacement voter', { reason: messageOf(error) }),
        );
      };
      // Adding first keeps the quorum even if another voter is down.
      const hasRoom = status.voters.length < VOTERS_MAX;
      if (hasRoom) await addSpare();
      await this.#submitChange('remove', peers.selfId);
      if (!hasRoom) await addSpare();
    } finally {
      this.#isResigning = false;
    }
  }

  /** Makes this node the only voter, after the majority was lost for good. */
  async recover(): Promise<void> {
    const { leader, failureTolerance } = await this.state();
    const replica = this.#replica;
    if (!replica?.node.voters.includes(this.#deps.peers.selfId)) {
      throw new AppError('CONFLICT', 'Run the recovery on a surviving voter.');
    }
    const peers = await Promise.all(replica.node.voters.map((id) => this.#client.statusOf(id)));
    const surviving = peers.filter((status) => status?.cluster === replica.cluster).length;
    if (leader !== null || (failureTolerance >= 0 && surviving > peers.length / 2)) {
      throw new AppError(
        'CONFLICT',
        'A majority of the voters is available. Use "opsbro raft remove".',
      );
    }
    this.#deps.log.warn('forcing a new cluster', { from: replica.cluster });
    const stored = { cluster: replica.cluster, state: replica.log.state };
    this.#guard(() => this.#use(recovered(stored, this.#deps.peers.selfId)));
    if (this.#failure !== '') throw new AppError('CONFLICT', this.#failure);
  }

  status(): ReturnType<AgentModule['status']> {
    const { state, term } = this.#describe();
    const detail = this.#failure || (state === 'client' ? 'not a voter' : `${state}, term ${term}`);
    return { state: this.#failure === '' ? 'running' : 'error', detail, counters: this.#counters };
  }

  stop(): void {
    this.#cancelTick?.();
    void this.#maintenance.stop();
    this.#failure = 'Raft is stopping on this node.';
    this.#replica = undefined;
  }

  get #path(): string {
    return raftLogPath(this.#deps.config.dataDirectory, this.#zone);
  }

  get #isVoter(): boolean {
    return this.#replica?.node.voters.includes(this.#deps.peers.selfId) ?? false;
  }

  /** A node that its local configuration puts in another zone must not manage that zone. */
  get #isManaged(): boolean {
    const { cluster, zoneModules } = this.#deps;
    return zoneModules().raft && cluster.serverZone === this.#zone;
  }

  async #maintain(): Promise<void> {
    const isLeaderless = this.#isVoter && this.#replica?.node.leader === undefined;
    if (isLeaderless) await this.#detectRemoval();
    else this.#isRemoved = false;
    const { raftFounders } = this.#deps.zoneModules();
    const isFounder = this.#isManaged && this.#replica === undefined && raftFounders !== undefined;
    this.#bootstrapError = isFounder
      ? await this.bootstrap(raftFounders).then(() => '', messageOf)
      : '';
    if (!this.#isManaged) return this.#removeRevoked();
    if (this.isLeader) await this.#voters.reconcile(this.#describe());
    else if (isLeaderless) await this.#resumeBootstrap();
  }

  async #removeRevoked(): Promise<void> {
    if (this.isLeader) await this.#voters.removeRevoked(this.#describe());
  }

  async #detectRemoval(): Promise<void> {
    const found = await this.#client.discover();
    if (!found?.leader || found.cluster !== this.#replica?.cluster) return;
    this.#isRemoved = !found.voters.some(({ id }) => id === this.#deps.peers.selfId);
  }

  /**
   * Completes an interrupted bootstrap. Once any voter has seen an election, another one without a
   * log may have lost it, and must not be invited again.
   */
  async #resumeBootstrap(): Promise<void> {
    const { cluster, term, voters: described } = this.#describe();
    if (term !== FIRST_TERM) return;
    const voters = described.map(({ id }) => id);
    const statuses = await Promise.all(voters.map((id) => this.#client.statusOf(id)));
    const isUnused = (each: RaftStatus | undefined): boolean =>
      each?.cluster === '' || (each?.cluster === cluster && each.term === FIRST_TERM);
    if (!statuses.every(isUnused) || (await this.#client.discover())?.leader) return;
    for (const id of voters.toSorted()) await this.#invite(id, { call: 'join', cluster, voters });
  }

  #openZone(): void {
    this.#zone = this.#deps.peers.zone;
    this.#replica = undefined;
    const stored = readRaftFile(this.#path);
    if (stored !== undefined) this.#use(stored);
  }

  #use(stored: StoredRaft): void {
    this.#replica = new RaftReplica(stored, {
      ...this.#deps,
      path: this.#path,
      guard: (replica, step) => replica === this.#replica && this.#guard(step),
    });
  }

  #tick(): void {
    const delayMs = this.#replica === undefined ? 10 * TICK_MS : TICK_MS;
    this.#cancelTick = this.#deps.clock.after(delayMs, () => {
      this.#guard(() => {
        if (this.#zone !== this.#deps.peers.zone) this.#openZone();
        this.#replica?.tick();
      });
      this.#tick();
    });
  }

  /** After a failed write the disk may differ from memory, so the node stops voting. */
  #guard<Result>(step: () => Result): Result | undefined {
    if (this.#failure !== '') return undefined;
    try {
      return step();
    } catch (error) {
      this.#failure =
        `Raft stopped on this node until the agent restarts: ${messageOf(error)}`.slice(0, 500);
      this.#replica = undefined;
      this.#deps.log.error('raft stopped', { reason: messageOf(error) });
      return undefined;
    }
  }

  #handle(from: string, body: unknown): unknown {
    const call = raftCall.safeParse(body).data;
    const replica = this.#replica;
    if (call === undefined) this.#counters.malformed += 1;
    if (call === undefined || this.#zone !== this.#deps.peers.zone) return undefined;
    switch (call.call) {
      case 'status':
        return this.#describe();
      case 'submit':
        return replica?.submit(call.id, call.operation) ?? { is: 'not-leader' };
      case 'join':
        return this.#join(call);
      case 'message':
        this.#counters[replica?.cluster === call.cluster ? 'messages' : 'otherCluster'] += 1;
        return replica?.cluster === call.cluster ? replica.node.handle(from, call.request) : null;
    }
  }

  /** @returns the cluster that this node then belongs to */
  #join({ cluster, voters }: Extract<RaftCall, { call: 'join' }>): string | undefined {
    if (this.#isResigning) return undefined;
    if (this.#replica === undefined || supersedes(cluster, this.#replica.cluster)) {
      this.#use({ cluster, state: initialState(voters) });
    }
    return this.#replica?.cluster;
  }

  #describe(): RaftStatus {
    const { peers, clock } = this.#deps;
    return this.#replica ? describeRaft(this.#replica, peers, clock.nowMs()) : NO_CLUSTER;
  }

  async #submitChange(op: 'add' | 'remove', node: string): Promise<void> {
    const result = await this.#client.submit({ op, node }, CHANGE_MS_MAX);
    if (!('reason' in result)) return;
    const name = this.#deps.peers.nameOf(node);
    throw new AppError('CONFLICT', `Cannot ${op} ${name}: ${result.reason}.`);
  }

  async #invite(id: string, call: Extract<RaftCall, { call: 'join' }>): Promise<void> {
    if ((await this.#client.call(id, call)) !== call.cluster) throw this.#unavailable(id);
  }

  #unavailable(id: string): AppError {
    return new AppError(
      'CONFLICT',
      `${this.#deps.peers.nameOf(id)} cannot join. It must be reachable in this zone, have Raft enabled and belong to no other Raft cluster.`,
    );
  }
}

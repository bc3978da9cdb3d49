import type { Clock } from '@/common/base/clock';
import type { Random } from '@/common/base/random';
import { type LockCommand, type LockResult, LockTable } from './lock-table';
import type { RaftLog } from './raft-log';
import { BATCH_MAX, type LogEntry, type RaftRequest, type RaftResponse } from './raft-messages';

export const TICK_MS = 50;
const HEARTBEAT_MS = 200;
const ELECTION_MS_MIN = 800;
const ELECTION_MS_SPREAD = 500;
/** Shorter than the time for which followers refuse to vote, to allow for clock drift. */
const LEADER_LEASE_MS = 0.9 * ELECTION_MS_MIN;
const QUORUM_TIMEOUT_MS = 2_000;
/** How long a node that is joining or was removed receives the log. */
const NON_VOTER_MS = 10_000;

export interface RaftNodeDeps {
  readonly id: string;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly random: Random;
  readonly log: RaftLog;
  /** The log is compacted when it has this many committed entries. */
  readonly snapshotEvery: number;
  /** Best effort. `done` is called later, or never. */
  send(to: string, request: RaftRequest, done: (response: RaftResponse) => void): void;
}

/** What the leader knows of another node. */
export interface Progress {
  nextIndex: number;
  matchIndex: number;
  sentMs: number;
  /** When the newest request that it responded to was sent. */
  acknowledgedMs: number;
  roundTripMs: number | null;
  /** A node that is not a voter is dropped at this time. */
  keepUntilMs: number;
}

/** Undefined if the outcome is unknown because leadership was lost. */
type Done = (result: LockResult | undefined, index: number) => void;
type RequestOf<Type> = Extract<RaftRequest, { type: Type }>;

/**
 * Raft with pre-vote, quorum checks, snapshots and single-server membership changes, following
 * Ongaro's dissertation. It does no I/O: the caller supplies storage, messages and ticks.
 */
export class RaftNode {
  readonly #deps: RaftNodeDeps;
  readonly #log: RaftLog;
  readonly #progress = new Map<string, Progress>();
  readonly #waiting = new Map<number, Done>();
  #table: LockTable;
  #role: 'follower' | 'candidate' | 'leader' = 'follower';
  #leader: string | undefined;
  #commitIndex: number;
  /** When the leader was last seen. A restart counts, because the node may have just seen one. */
  #leaderSeenMs: number;
  #electionDueMs = 0;
  #electedMs = 0;
  /** Identifies the round of voting in progress. */
  #votes: Set<string> | undefined;

  constructor(deps: RaftNodeDeps) {
    const { snapshot } = deps.log.state;
    this.#deps = deps;
    this.#log = deps.log;
    this.#table = new LockTable(snapshot.leases);
    this.#commitIndex = snapshot.index;
    this.#leaderSeenMs = this.#nowMs;
    this.#postponeElection();
  }

  get role(): 'follower' | 'candidate' | 'leader' {
    return this.#role;
  }

  get leader(): string | undefined {
    return this.#leader;
  }

  get term(): number {
    return this.#log.state.term;
  }

  get commitIndex(): number {
    return this.#commitIndex;
  }

  get voters(): readonly string[] {
    return this.#log.configuration().voters;
  }

  get locks(): Pick<LockTable, 'leases' | 'obstacleTo'> {
    return this.#table;
  }

  get progress(): ReadonlyMap<string, Readonly<Progress>> {
    return this.#progress;
  }

  /** True on at most one node at a time, provided that monotonic clocks run at similar rates. */
  get hasLeaderLease(): boolean {
    return this.#hasCommittedInTerm && this.#quorumSeenSince(this.#nowMs - LEADER_LEASE_MS);
  }

  tick(): void {
    if (this.#role !== 'leader') {
      if (this.#nowMs >= this.#electionDueMs) this.#campaign(true);
      return;
    }
    const sinceMs = this.#nowMs - QUORUM_TIMEOUT_MS;
    if (this.#electedMs < sinceMs && !this.#quorumSeenSince(sinceMs)) {
      this.#follow(this.term);
      return;
    }
    for (const [id, { sentMs, keepUntilMs }] of this.#progress) {
      if (!this.voters.includes(id) && this.#nowMs > keepUntilMs) this.#progress.delete(id);
      else if (this.#nowMs - sentMs >= HEARTBEAT_MS) this.#replicate(id);
    }
  }

  /** @returns false if this node is not the leader */
  propose(command: LockCommand, done: Done): boolean {
    if (this.#role !== 'leader') return false;
    this.#append(command, done);
    return true;
  }

  /** Sends the log to a future voter. @returns whether it has caught up */
  catchUp(id: string): boolean {
    if (this.#role !== 'leader') return false;
    return this.#track(id).matchIndex >= this.#commitIndex;
  }

  /**
   * Adds or removes one voter.
   * @returns false unless this node leads, has committed in its term and has no change in progress
   */
  changeVoter(change: 'add' | 'remove', id: string, done: Done): boolean {
    const { index, voters } = this.#log.configuration();
    if (!this.#hasCommittedInTerm || index > this.#commitIndex) return false;
    const others = voters.filter((voter) => voter !== id);
    if (id !== this.#deps.id) this.#track(id);
    this.#append({ op: 'voters', voters: change === 'add' ? [...others, id] : others }, done);
    return true;
  }

  handle(from: string, request: RaftRequest): RaftResponse {
    if (request.type === 'vote') return this.#respond(this.#vote(from, request), 0);
    if (request.term < this.term) return this.#respond(false, 0);
    this.#follow(request.term);
    this.#leader = from;
    this.#leaderSeenMs = this.#nowMs;
    if (request.type === 'append') return this.#accept(request);
    const { snapshot } = request;
    if (snapshot.index > this.#commitIndex) {
      this.#log.install(snapshot);
      this.#table = new LockTable(snapshot.leases);
      this.#commitIndex = snapshot.index;
    }
    return this.#respond(true, snapshot.index);
  }

  get #nowMs(): number {
    return this.#deps.clock.nowMs();
  }

  get #hasCommittedInTerm(): boolean {
    return this.#role === 'leader' && this.#log.termAt(this.#commitIndex) === this.term;
  }

  #respond(isAccepted: boolean, index: number): RaftResponse {
    return { term: this.term, isAccepted, index };
  }

  #isQuorum(counts: (id: string) => boolean): boolean {
    const { voters } = this;
    return voters.filter(counts).length > voters.length / 2;
  }

  #quorumSeenSince(sinceMs: number): boolean {
    return this.#isQuorum(
      (id) => id === this.#deps.id || (this.#progress.get(id)?.acknowledgedMs ?? sinceMs) > sinceMs,
    );
  }

  #postponeElection(): void {
    const spreadMs = this.#deps.random.next() * ELECTION_MS_SPREAD;
    this.#electionDueMs = this.#nowMs + ELECTION_MS_MIN + spreadMs;
  }

  #follow(term: number): void {
    if (term > this.term) this.#log.saveVote(term, null);
    this.#role = 'follower';
    this.#leader = undefined;
    this.#votes = undefined;
    this.#progress.clear();
    this.#postponeElection();
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const [index, done] of waiting) done(undefined, index);
  }

  #vote(from: string, { term, isPreVote, lastIndex, lastTerm }: RequestOf<'vote'>): boolean {
    // Protects the leader's lease, and keeps removed or flapping nodes from disrupting it (§4.2.3).
    if (this.#role === 'leader' || this.#nowMs - this.#leaderSeenMs < ELECTION_MS_MIN) return false;
    const log = this.#log;
    const isCurrent =
      lastTerm === log.lastTerm ? lastIndex >= log.lastIndex : lastTerm > log.lastTerm;
    if (isPreVote) return isCurrent && term > this.term;
    if (term > this.term) this.#follow(term);
    if (term < this.term || !isCurrent || (log.state.votedFor ?? from) !== from) return false;
    log.saveVote(term, from);
    this.#follow(term);
    return true;
  }

  #campaign(isPreVote: boolean): void {
    const { id } = this.#deps;
    this.#postponeElection();
    this.#leader = undefined;
    // A node whose removal is uncommitted may be the only one with a current log (§4.2.2).
    const committed = this.#log.configuration(this.#commitIndex).voters;
    if (!this.voters.includes(id) && !committed.includes(id)) return;
    const term = this.term + 1;
    if (!isPreVote) this.#log.saveVote(term, id);
    const votes = new Set<string>();
    this.#role = 'candidate';
    this.#votes = votes;
    const count = (voter: string) => {
      votes.add(voter);
      if (this.#votes !== votes || !this.#isQuorum((each) => votes.has(each))) return;
      if (isPreVote) this.#campaign(false);
      else this.#lead();
    };
    const { lastIndex, lastTerm } = this.#log;
    for (const voter of this.voters.filter((each) => each !== id)) {
      this.#deps.send(voter, { type: 'vote', term, isPreVote, lastIndex, lastTerm }, (response) => {
        if (response.isAccepted) count(voter);
        else if (response.term > this.term) this.#follow(response.term);
      });
    }
    count(id);
  }

  #lead(): void {
    this.#role = 'leader';
    this.#leader = this.#deps.id;
    this.#votes = undefined;
    this.#electedMs = this.#nowMs;
    for (const id of this.voters) if (id !== this.#deps.id) this.#track(id);
    this.#append({ op: 'noop' }, () => undefined);
  }

  #track(id: string): Progress {
    const never = Number.NEGATIVE_INFINITY;
    const progress = this.#progress.get(id) ?? {
      nextIndex: this.#log.lastIndex + 1,
      matchIndex: 0,
      roundTripMs: null,
      sentMs: never,
      acknowledgedMs: never,
      keepUntilMs: never,
    };
    progress.keepUntilMs = this.#nowMs + NON_VOTER_MS;
    this.#progress.set(id, progress);
    return progress;
  }

  #append(command: LogEntry['command'], done: Done): void {
    const index = this.#log.lastIndex + 1;
    this.#log.append(index, [{ term: this.term, command }]);
    this.#waiting.set(index, done);
    // A node with an outstanding request gets the entry after its response or with the heartbeat.
    for (const [id, { sentMs, acknowledgedMs }] of this.#progress) {
      if (acknowledgedMs >= sentMs) this.#replicate(id);
    }
    this.#advanceCommit();
  }

  #replicate(id: string): void {
    const progress = this.#progress.get(id);
    if (progress === undefined) return;
    const { term, snapshot } = this.#log.state;
    const previousIndex = progress.nextIndex - 1;
    const previousTerm = this.#log.termAt(previousIndex);
    const request: RaftRequest =
      previousTerm === undefined
        ? { type: 'snapshot', term, snapshot }
        : {
            type: 'append',
            term,
            previousIndex,
            previousTerm,
            commitIndex: this.#commitIndex,
            entries: this.#log.entriesAfter(previousIndex).slice(0, BATCH_MAX),
          };
    const sentMs = this.#nowMs;
    progress.sentMs = sentMs;
    this.#deps.send(id, request, (response) => {
      if (response.term > this.term) this.#follow(response.term);
      // Progress is recreated for each term, so this ignores responses from earlier ones.
      if (this.#progress.get(id) !== progress) return;
      progress.acknowledgedMs = Math.max(progress.acknowledgedMs, sentMs);
      progress.roundTripMs = this.#nowMs - sentMs;
      this.#recordPosition(id, progress, response);
      this.#advanceCommit();
      const isBehind = progress.nextIndex <= this.#log.lastIndex;
      if (isBehind && progress.sentMs === sentMs) this.#replicate(id);
    });
  }

  #recordPosition(id: string, progress: Progress, response: RaftResponse): void {
    const index = Math.min(response.index, this.#log.lastIndex);
    if (response.isAccepted) progress.matchIndex = Math.max(progress.matchIndex, index);
    // A removed voter may rejoin with an empty log.
    else if (!this.voters.includes(id)) progress.matchIndex = 0;
    progress.nextIndex = Math.max(progress.matchIndex, index) + 1;
  }

  #accept({
    previousIndex,
    previousTerm,
    entries,
    commitIndex,
  }: RequestOf<'append'>): RaftResponse {
    // Committed entries match the leader's, so the commit index is always a safe place to resume.
    if (previousIndex < this.#commitIndex && this.#log.termAt(previousIndex) === undefined) {
      return this.#respond(true, this.#commitIndex);
    }
    if (this.#log.termAt(previousIndex) !== previousTerm) {
      return this.#respond(false, this.#commitIndex);
    }
    const firstNew = entries.findIndex(
      ({ term }, at) => this.#log.termAt(previousIndex + 1 + at) !== term,
    );
    if (firstNew !== -1) this.#log.append(previousIndex + 1 + firstNew, entries.slice(firstNew));
    const matchIndex = previousIndex + entries.length;
    this.#commit(Math.min(commitIndex, matchIndex));
    return this.#respond(true, matchIndex);
  }

  /** Only an entry of the current term is committed by counting replicas (§3.6.2). */
  #advanceCommit(): void {
    const { id: selfId } = this.#deps;
    for (let index = this.#log.lastIndex; index > this.#commitIndex; index--) {
      if (this.#log.termAt(index) !== this.term) break;
      const isStored = (id: string) =>
        id === selfId || (this.#progress.get(id)?.matchIndex ?? 0) >= index;
      if (this.#isQuorum(isStored)) this.#commit(index);
    }
    const { index, voters } = this.#log.configuration();
    if (index <= this.#commitIndex && !voters.includes(selfId)) this.#follow(this.term);
  }

  #commit(untilIndex: number): void {
    while (this.#commitIndex < untilIndex) {
      const index = ++this.#commitIndex;
      const result = applyEntry(this.#table, this.#log.entryAt(index), index);
      const done = this.#waiting.get(index);
      this.#waiting.delete(index);
      done?.(result, index);
    }
    const index = this.#commitIndex;
    if (index - this.#log.state.snapshot.index < this.#deps.snapshotEvery) return;
    const { leases } = this.#table;
    const { voters } = this.#log.configuration(index);
    this.#log.install({ index, term: this.#log.termAt(index) ?? 0, voters, leases });
  }
}

export function applyEntry(
  table: LockTable,
  entry: LogEntry | undefined,
  index: number,
): LockResult {
  const command = entry?.command;
  const isLock = command !== undefined && command.op !== 'noop' && command.op !== 'voters';
  return isLock ? table.apply(command, index) : { is: 'not-held' };
}

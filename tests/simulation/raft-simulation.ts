import { initialState } from '@/agent/cluster/raft/cluster-lifecycle';
import { LeaseExpiry } from '@/agent/cluster/raft/lease-expiry';
import type { LockRequest, LockResult } from '@/agent/cluster/raft/lock-table';
import { RaftLog, type RaftState, withEntries } from '@/agent/cluster/raft/raft-log';
import type { LogEntry, RaftRequest } from '@/agent/cluster/raft/raft-messages';
import { RaftNode, TICK_MS } from '@/agent/cluster/raft/raft-node';
import { type Random, seededRandom } from '@/common/base/random';

export interface RaftScenario {
  readonly seed: number;
  /** Monotonic clocks also jump forward. Leases may then overlap, but the log must stay correct. */
  readonly hasClockJumps?: boolean;
  readonly plantedBug?: 'votes-for-stale-logs' | 'appends-not-synced' | 'early-expiry';
}

interface Machine {
  readonly id: string;
  readonly rate: number;
  offsetMs: number;
  disk: RaftState;
  process: { readonly node: RaftNode; readonly expiry: LeaseExpiry } | undefined;
}

interface Operation {
  readonly request: LockRequest;
  readonly invokedMs: number;
  readonly returnedMs: number;
  readonly index: number;
  readonly result: LockResult;
}

const STEP_MS = 10;
const FAULTS_UNTIL_MS = 60_000;
const END_MS = 75_000;
const TTL_MS = 3_000;
const LIMITS: Readonly<Record<string, number>> = { mutex: 1, pair: 2 };

/** Five machines and six lock clients under loss, reordering, partitions, crashes and voter changes. */
export class RaftSimulation {
  readonly history: Operation[] = [];
  readonly seen = { snapshots: 0, voterChanges: 0, terms: 0 };
  readonly #scenario: RaftScenario;
  readonly #random: Random;
  readonly #machines: Machine[];
  readonly #events = new Map<number, (() => void)[]>();
  readonly #logs = new WeakMap<RaftNode, RaftLog>();
  readonly #committed = new Map<number, LogEntry>();
  readonly #holdings = new Map<string, { name: string; untilMs: number }>();
  #cut = new Set<string>();
  #nowMs = 0;

  constructor(scenario: RaftScenario) {
    this.#scenario = scenario;
    this.#random = seededRandom(Math.imul(scenario.seed, 0x9e3779b1));
    const ids = ['a', 'b', 'c', 'd', 'e'];
    const voters = ids.slice(0, scenario.seed % 2 === 0 ? 3 : 5);
    this.#machines = ids.map((id) => ({
      ...{ id, rate: 0.97 + 0.06 * this.#random.next(), offsetMs: 0, process: undefined },
      disk: initialState(voters.includes(id) ? voters : []),
    }));
  }

  /** @throws at the first violated guarantee */
  run(): this {
    for (const machine of this.#machines) this.#boot(machine);
    for (let client = 0; client < 6; client++) this.#client(`client-${client}`, 0);
    for (; this.#nowMs < END_MS; this.#nowMs += STEP_MS) {
      for (const event of this.#events.get(this.#nowMs) ?? []) event();
      if (this.#nowMs % TICK_MS === 0) this.#tick();
      if (this.#nowMs % 500 === 0) this.#injectFault();
      this.#checkExclusion();
    }
    this.#checkLinearizable();
    const last = this.history.at(-1)?.returnedMs ?? 0;
    if (last < END_MS - 5_000) throw new Error('no progress after the faults ended');
    return this;
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random.next() * items.length)] as Item;
  }

  #after(delayMs: number, event: () => void): void {
    const atMs = this.#nowMs + STEP_MS * Math.max(1, Math.round(delayMs / STEP_MS));
    this.#events.set(atMs, [...(this.#events.get(atMs) ?? []), event]);
  }

  #transmit(link: string, deliver: () => void): void {
    const isFaulty = this.#nowMs < FAULTS_UNTIL_MS;
    const copies = isFaulty ? this.#pick([0, 2, ...Array<number>(14).fill(1)]) : 1;
    for (let copy = 0; copy < copies && !this.#cut.has(link); copy++) {
      const delayMs = isFaulty && this.#random.next() < 0.05 ? 2_500 : 40;
      this.#after(this.#random.next() * delayMs, deliver);
    }
  }

  #boot(machine: Machine): void {
    const { plantedBug } = this.#scenario;
    const clock = { nowMs: () => this.#nowMs * machine.rate + machine.offsetMs };
    const log = new RaftLog(machine.disk, {
      saveVote(term, votedFor) {
        machine.disk = { ...machine.disk, term, votedFor };
      },
      append: (index, entries) => {
        if (plantedBug !== 'appends-not-synced')
          machine.disk = withEntries(machine.disk, index, entries);
      },
      replace: (state) => {
        // Entries that are about to be compacted are committed.
        this.#recordCommitted(log, Math.min(node.commitIndex, state.snapshot.index));
        machine.disk = state;
      },
    });
    const node: RaftNode = new RaftNode({
      ...{ id: machine.id, clock, random: this.#random, log, snapshotEvery: 25 },
      send: (to, request, done) =>
        this.#transmit(machine.id + to, () => {
          const peer = this.#machines.find(({ id }) => id === to)?.process?.node;
          const response = peer?.handle(machine.id, this.#tamper(request));
          if (response === undefined) return;
          if (request.type === 'snapshot') this.seen.snapshots += 1;
          this.#transmit(to + machine.id, () => machine.process?.node === node && done(response));
        }),
    });
    const rate = plantedBug === 'early-expiry' ? 3 : 1;
    machine.process = {
      node,
      expiry: new LeaseExpiry(node, { nowMs: () => clock.nowMs() * rate }),
    };
    this.#logs.set(node, log);
  }

  #tamper(request: RaftRequest): RaftRequest {
    const isPlanted = this.#scenario.plantedBug === 'votes-for-stale-logs';
    return isPlanted && request.type === 'vote' ? { ...request, lastTerm: 1e9 } : request;
  }

  #recordCommitted(log: RaftLog | undefined, commitIndex: number): void {
    for (let index = commitIndex; ; index--) {
      const entry = log?.entryAt(index);
      if (entry === undefined) return;
      if ((this.#committed.get(index) ?? entry) !== entry) {
        throw new Error(`two entries were committed at index ${index}`);
      }
      this.#committed.set(index, entry);
    }
  }

  #tick(): void {
    for (const { process } of this.#machines) {
      if (process === undefined) continue;
      process.node.tick();
      process.expiry.tick();
      this.#recordCommitted(this.#logs.get(process.node), process.node.commitIndex);
      this.seen.terms = Math.max(this.seen.terms, process.node.term);
    }
  }

  #leaders(): Machine[] {
    return this.#machines.filter(({ process }) => process?.node.role === 'leader');
  }

  #injectFault(): void {
    const victim = this.#pick([...this.#machines, ...this.#leaders(), ...this.#leaders()]);
    const crash = (machine: Machine) => {
      if (machine.process === undefined) return;
      this.#recordCommitted(this.#logs.get(machine.process.node), machine.process.node.commitIndex);
      machine.process = undefined;
      this.#after(this.#random.next() * 3_000, () => this.#boot(machine));
    };
    const partition = (isOneWay: boolean) => {
      const side = [victim.id, this.#pick(this.#machines).id];
      const others = this.#machines.map(({ id }) => id).filter((id) => !side.includes(id));
      this.#cut = new Set(
        side.flatMap((a) => others.flatMap((b) => (isOneWay ? b + a : [a + b, b + a]))),
      );
    };
    const heal = () => this.#cut.clear();
    const jump = () => {
      if (this.#scenario.hasClockJumps) victim.offsetMs += this.#random.next() * 30_000;
    };
    const faults = [
      ...[() => crash(victim), () => partition(false), () => partition(true), heal, heal, jump],
      ...[() => this.#changeVoter(), () => this.#changeVoter()],
      () => this.#random.next() < 0.2 && this.#machines.forEach(crash),
    ];
    if (this.#nowMs >= FAULTS_UNTIL_MS) heal();
    else if (this.#random.next() < 0.6) this.#pick(faults)();
  }

  #changeVoter(): void {
    const node = this.#pick(this.#leaders())?.process?.node;
    const { id } = this.#pick(this.#machines);
    const change = node?.voters.includes(id) ? 'remove' : 'add';
    if (node === undefined || (change === 'remove' && node.voters.length <= 2)) return;
    node.changeVoter(change, id, (result) => {
      if (result !== undefined) this.seen.voterChanges += 1;
    });
  }

  /** Acquires, renews a few times, then releases or abandons. Each round is a new holder. */
  #client(client: string, round: number): void {
    const identity = { name: this.#pick(Object.keys(LIMITS)), holder: `${client}/${round}` };
    const terms = { owner: client, limit: LIMITS[identity.name] ?? 1, ttlMs: TTL_MS };
    const next = () =>
      this.#after(300 * this.#random.next(), () => this.#client(client, round + 1));
    const hold = (request: LockRequest) => {
      const sentMs = this.#nowMs;
      this.#invoke(request, (result) => {
        if (result?.is !== 'held') return next();
        this.#holdings.set(identity.holder, {
          name: identity.name,
          untilMs: sentMs + 0.9 * TTL_MS,
        });
        this.#after(600 * this.#random.next(), () => {
          const choice = this.#random.next();
          if (choice < 0.5) return hold({ op: 'renew', ...identity });
          if (choice < 0.55) return next();
          this.#holdings.delete(identity.holder);
          this.#invoke({ op: 'release', ...identity }, next);
        });
      });
    };
    hold({ op: 'acquire', ...identity, ...terms });
  }

  #invoke(request: LockRequest, done: (result?: LockResult) => void): void {
    const invokedMs = this.#nowMs;
    let isOpen = true;
    const close = (result?: LockResult) => {
      if (isOpen) this.#after(0, () => done(result));
      isOpen = false;
    };
    const node = this.#pick(this.#leaders())?.process?.node;
    this.#after(node === undefined ? 200 : 1_500, close);
    node?.propose(request, (result, index) => {
      if (result) this.history.push({ request, invokedMs, returnedMs: this.#nowMs, index, result });
      close(result);
    });
  }

  #checkExclusion(): void {
    if (this.#scenario.hasClockJumps) return;
    if (this.#leaders().filter(({ process }) => process?.node.hasLeaderLease).length > 1) {
      throw new Error('two nodes hold the leader lease');
    }
    for (const [holder, { untilMs }] of this.#holdings) {
      if (untilMs <= this.#nowMs) this.#holdings.delete(holder);
    }
    for (const [name, limit] of Object.entries(LIMITS)) {
      const count = [...this.#holdings.values()].filter((each) => each.name === name).length;
      if (count > limit) throw new Error(`${count} clients hold ${name}`);
    }
  }

  /**
   * The committed log is the proposed linearization. It must contain every acknowledged operation,
   * respect real-time order, and give the same results on an independent sequential model.
   */
  #checkLinearizable(): void {
    this.#tick();
    const model = new SequentialLocks();
    const log = [...this.#committed].sort(([one], [other]) => one - other);
    const expected = new Map(
      log.map(([index, { command }]) => [index, model.apply(command, index)]),
    );
    let latestInvokedMs = 0;
    for (const operation of this.history.toSorted((one, other) => one.index - other.index)) {
      const { request, index, result, invokedMs, returnedMs } = operation;
      if (this.#committed.get(index)?.command !== request)
        throw new Error(`entry ${index} was lost`);
      if (returnedMs < latestInvokedMs) throw new Error(`entry ${index} violates real-time order`);
      if (expected.get(index) !== (result.is === 'held' ? result.token : undefined)) {
        throw new Error(`entry ${index} differs from the sequential model`);
      }
      latestInvokedMs = Math.max(latestInvokedMs, invokedMs);
    }
  }
}

class SequentialLocks {
  readonly #held = new Map<string, { name: string; token: number; version: number }>();

  /** @returns the token if the command leaves its client holding the lock */
  apply(command: LogEntry['command'], index: number): number | undefined {
    if (!('holder' in command)) return undefined;
    const { name, holder } = command;
    const count = [...this.#held.values()].filter((each) => each.name === name).length;
    if (command.op === 'acquire' && count < command.limit && !this.#held.has(holder)) {
      this.#held.set(holder, { name, token: index, version: index });
    }
    const own = this.#held.get(holder);
    if (command.op === 'release' || (command.op === 'expire' && own?.version === command.version)) {
      this.#held.delete(holder);
      return undefined;
    }
    if (own !== undefined && command.op !== 'expire') own.version = index;
    return own?.token;
  }
}

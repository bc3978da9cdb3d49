import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { RpcHandler } from '@/agent/cluster/peer-rpc';
import { RaftModule } from '@/agent/cluster/raft/raft-module';
import type { ZonePeers } from '@/agent/cluster/zone-peers';
import { seededRandom } from '@/common/base/random';
import { FakeClock } from '../../../support/fake-clock';
import { memberIdOf } from '../../../support/member-view';
import { QuietLog } from '../../../support/quiet-log';

/** Real Raft modules and logs, connected in memory. Nodes are numbered from 1. */
export class MemoryZone {
  readonly clock = new FakeClock();
  readonly directory = mkdtempSync(join(tmpdir(), 'opsbro-raft-'));
  /** The zone's Raft switch. */
  isManaged = true;
  /** Sent to the first of them. */
  founders: readonly number[] = [];
  /** Stopped nodes that announced their leave. */
  readonly left = new Set<number>();
  isDropped: (to: number, body: unknown) => boolean = () => false;
  readonly #modules = new Map<number, RaftModule>();
  readonly #handlers = new Map<number, RpcHandler>();
  readonly #numbers = new Map<string, number>();

  constructor(count: number) {
    for (let node = 1; node <= count; node++) this.start(node);
    onTestFinished(() => {
      for (const node of [...this.#modules.keys()]) this.stop(node);
      rmSync(this.directory, { recursive: true, force: true });
    });
  }

  node(node: number): RaftModule {
    const module = this.#modules.get(node);
    if (module === undefined) throw new Error(`node ${node} is stopped`);
    return module;
  }

  start(node: number): void {
    this.#numbers.set(memberIdOf(node), node);
    const module = new RaftModule({
      clock: this.clock,
      random: seededRandom(node),
      log: new QuietLog(),
      config: { dataDirectory: join(this.directory, String(node)) },
      peers: this.#peersOf(node),
      cluster: { serverZone: 'default' },
      zoneModules: () => ({
        dns: false,
        raft: this.isManaged,
        ...(this.founders[0] === node && {
          raftFounders: this.founders.map((each) => memberIdOf(each)),
        }),
      }),
    });
    this.#modules.set(node, module);
  }

  stop(node: number): void {
    this.node(node).stop();
    this.#modules.delete(node);
  }

  /** Creates the cluster as the server does. */
  async found(founders: readonly number[]): Promise<void> {
    this.founders = founders;
    await this.clock.advance(8_000);
    this.founders = [];
  }

  /** Advances the clock until the work has ended. */
  async finish<Result>(work: Promise<Result>): Promise<Result> {
    let isDone = false;
    const done = (): void => {
      isDone = true;
    };
    work.then(done, done);
    while (!isDone) await this.clock.advance(50);
    return work;
  }

  /** The voters according to the leader; empty without one. */
  async voters(): Promise<number[]> {
    const leader = [...this.#modules.values()].find(({ isLeader }) => isLeader);
    const voters = leader === undefined ? [] : (await this.finish(leader.state())).voters;
    return voters.map(({ id }) => this.#numberOf(id)).sort();
  }

  #numberOf(id: string): number {
    return this.#numbers.get(id) ?? 0;
  }

  #peersOf(node: number): ZonePeers {
    const selfId = memberIdOf(node);
    return {
      selfId,
      zone: 'default',
      alive: () => [...this.#modules.keys()].map((each) => ({ id: memberIdOf(each) })),
      hasLeft: (id: string) => this.left.has(this.#numberOf(id)),
      nameOf: (id: string) => `node-${this.#numberOf(id)}`,
      serve: (_topic: string, handler: RpcHandler) => this.#handlers.set(node, handler),
      request: async (id: string, _topic: string, body: unknown) => {
        const to = this.#numberOf(id);
        await Promise.resolve();
        const handler = this.isDropped(to, body) ? undefined : this.#handlers.get(to);
        const response = handler?.({ id: selfId }, body);
        if (response === undefined) throw new Error('unreachable');
        return response;
      },
    } as unknown as ZonePeers;
  }
}

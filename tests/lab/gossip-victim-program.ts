import { getHeapStatistics } from 'node:v8';
import { LAN } from '@/agent/cluster/gossip/config';
import { PacketReceiver } from '@/agent/cluster/gossip/packet-receiver';
import type { Sender } from '@/agent/cluster/gossip/transport';
import { trimHeap } from '@/agent/platform/heap-trimmer';
import { systemClock } from '@/common/node/system-clock';
import { openRealGossip } from '../support/real-gossip';

/** What a member under attack tells of itself when it is asked. */
export interface VictimStatus {
  readonly id: string;
  readonly port: number;
  readonly dropped: Readonly<Record<string, number>>;
  readonly streamsIn: number;
  /** Messages that reached the protocol, and were not of its friends. */
  readonly others: number;
  /** Changes of members, events, and accusations of itself. */
  readonly changes: number;
  readonly aliveCount: number;
  readonly rssBytes: number;
  readonly cpuMs: number;
}

/** A real member in a process of its own; ends with its parent: folder, the seals of its friends. */
const [folder = '', ...friends] = process.argv.slice(2);
let others = 0;
let changes = 0;

// The protocol counts what reaches it, but not of whom.
const { packet, request } = PacketReceiver.prototype;
PacketReceiver.prototype.packet = function (from, said) {
  note(from);
  packet.call(this, from, said);
};
PacketReceiver.prototype.request = function (from, said) {
  note(from);
  return request.call(this, from, said);
};

function note({ seal }: Sender): void {
  if (!friends.includes(seal)) others++;
}

const listen = { host: '127.0.0.1', port: 0 };
const { gossip, open } = await openRealGossip({ name: 'victim', listen, folder, config: LAN });
gossip.onChange(() => changes++);
gossip.onEvent(() => changes++);
gossip.start();
// As `run-agent.ts` does.
trimHeap({
  clock: systemClock,
  heapBytes: () => getHeapStatistics().total_heap_size,
  cpuMs,
  collect: () => globalThis.gc?.(),
});

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

function tell(): void {
  process.send?.({
    id: gossip.self.card.id,
    port: open.address.port,
    dropped: open.counters.dropped,
    streamsIn: open.counters.streamsIn,
    others,
    changes: changes + gossip.counters.refuted,
    aliveCount: gossip.members().filter(({ state }) => state === 'alive').length,
    rssBytes: process.memoryUsage.rss(),
    cpuMs: cpuMs(),
  } satisfies VictimStatus);
}

process.on('message', tell);
process.on('disconnect', () => process.exit(0));
tell();

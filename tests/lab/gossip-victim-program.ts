import { getHeapStatistics } from 'node:v8';
import { LAN } from '@/agent/cluster/gossip/config';
import { PacketReceiver } from '@/agent/cluster/gossip/packet-receiver';
import type { Sender } from '@/agent/cluster/gossip/transport';
import { trimHeap } from '@/agent/platform/heap-trimmer';
import { systemClock } from '@/common/node/system-clock';
import { openRealGossip } from '../support/real-gossip';

/** Status reported by the member under attack. */
export interface VictimStatus {
  readonly id: string;
  readonly port: number;
  readonly dropped: Readonly<Record<string, number>>;
  readonly streamsIn: number;
  /** Messages from unknown senders that reached the protocol. */
  readonly others: number;
  /** Membership changes, events and suspicions of this member. */
  readonly changes: number;
  readonly aliveCount: number;
  readonly rssBytes: number;
  readonly cpuMs: number;
}

/**
 * A real member in a separate process that exits with its parent. Arguments: folder, sender IDs of
 * its peers.
 */
const [folder = '', ...friends] = process.argv.slice(2);
let others = 0;
let changes = 0;

// The protocol counts messages, but not by sender.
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
    id: gossip.self.metadata.id,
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

import type { GossipConfig } from '@/agent/cluster/gossip/config';
import { Gossip } from '@/agent/cluster/gossip/gossip';
import type { GossipStore } from '@/agent/cluster/gossip/gossip-deps';
import { lineageOf } from '@/agent/cluster/gossip/key-lineage';
import { MemberSignatures } from '@/agent/cluster/gossip/member-signature';
import { BootEpoch } from '@/agent/cluster/transport/boot-epoch';
import { Keyring } from '@/agent/cluster/transport/keyring';
import { type OpenTransport, openTransport } from '@/agent/cluster/transport/open-transport';
import { type SocketAddress, socketAddressText } from '@/agent/cluster/transport/socket-address';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import { signerOfSeed } from '@/common/node/ed25519';
import { systemClock } from '@/common/node/system-clock';

const ZONE = 'default';
const SILENT: Log = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  part: () => SILENT,
};

interface RealGossipOptions {
  readonly name: string;
  readonly listen: SocketAddress;
  /** Stores its epoch and replay state. */
  readonly folder: string;
  readonly config: GossipConfig;
  /** Key seed; random by default. */
  readonly seed?: Uint8Array;
  readonly clock?: Clock;
  readonly store?: GossipStore;
  /** Returns the address to advertise to peers. */
  readonly told?: (listening: SocketAddress) => Promise<string>;
}

export interface RealGossip {
  readonly gossip: Gossip;
  readonly open: OpenTransport;
}

/** Standalone encrypted gossip for one agent on real sockets; not started. */
export async function openRealGossip(options: RealGossipOptions): Promise<RealGossip> {
  const { clock = systemClock, config, folder, listen, name, store = null } = options;
  const signer = signerOfSeed(options.seed ?? crypto.getRandomValues(new Uint8Array(32)));
  const keys = new MemberSignatures({ signer, lineage: lineageOf(signer.publicKey) });
  const epoch = new BootEpoch(folder, clock);
  // All share one key, since gossip between real hosts is encrypted.
  const keyring = new Keyring([{ zone: ZONE, bytes: new Uint8Array(32).fill(7), state: 'use' }]);
  const open = await openTransport({
    ...{ listen, mayMove: false, id: keys.id, zone: ZONE, keyring, epoch, clock, log: SILENT },
    dataDirectory: folder,
  });
  const address = (await options.told?.(open.address)) ?? socketAddressText(open.address);
  const gossip = new Gossip({
    ...{ clock, config, keys, epoch, store, transport: open.transport, log: SILENT },
    random: { next: Math.random },
    facts: {
      name,
      hostname: name,
      addresses: [address],
      zone: ZONE,
      groups: ['linux', 'x86_64'],
      roles: [],
      isRelay: false,
      canRelay: false,
      reachesServer: false,
      teller: 'none',
      checks: { ok: 0, warning: 0, critical: 0, unknown: 0, pending: 0, stale: 0 },
      agentVersion: '0.1.0',
    },
  });
  return { gossip, open };
}

import { lookup } from 'node:dns/promises';
import { networkInterfaces } from 'node:os';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { GossipSeams } from './cluster';
import { MemberSignatures } from './gossip/member-signature';
import { openLineage, reopenIdentity } from './identity';
import { SignedPeerRpc } from './signed-peer-rpc';
import { BootEpoch } from './transport/boot-epoch';
import { readKeyFile, readKeyFiles } from './transport/key-file';
import { Keyring } from './transport/keyring';
import { openTransport } from './transport/open-transport';
import { socketAddressText } from './transport/socket-address';
import type { ClusterTransport, ClusterTransportOptions, KeyFiles } from './wire';

export interface SystemGossip {
  readonly clock: Clock;
  readonly log: Log;
  readonly dataDirectory: string;
}

/** Gossip over the host's network, with keys from the agent's data directory. */
export function systemGossip(system: SystemGossip): GossipSeams {
  return {
    openWire: (options) => openWire(system, options),
    keys: keyFiles(system.dataDirectory),
    interfaces: networkInterfaces,
    async resolve(name) {
      return (await lookup(name, { all: true })).map(({ address }) => address);
    },
  };
}

async function openWire(
  system: SystemGossip,
  options: ClusterTransportOptions,
): Promise<ClusterTransport> {
  const { clock, dataDirectory } = system;
  const { zone, host, port, mayMove } = options;
  const keyring = new Keyring();
  let masterKey: Uint8Array | undefined;
  const reloadKeys = () => {
    const zones = readKeyFiles(dataDirectory);
    masterKey = zones.get(zone)?.masterKey;
    const missed = keyring.replace([...zones.values()].flatMap(({ entries }) => entries));
    return !missed.includes(zone);
  };
  reloadKeys();
  // Each opening needs a new epoch, or nonces would repeat.
  const epoch = new BootEpoch(dataDirectory, clock);
  // The key may have been rotated since the agent started.
  const identity = reopenIdentity(dataDirectory);
  const lineage = openLineage(dataDirectory, identity);
  const keys = new MemberSignatures({ signer: identity, lineage }, () => masterKey);
  const log = system.log.part('transport');
  const listen = { host, port };
  const opened = await openTransport({
    listen,
    mayMove,
    id: identity.nodeId,
    zone,
    keyring,
    epoch,
    dataDirectory,
    clock,
    log,
  });
  const { transport, tunnels, discovery, address } = opened;
  return {
    transport,
    tunnels,
    rpc: new SignedPeerRpc({ streams: opened.rpc, keys, epoch }),
    keys,
    epoch,
    address: socketAddressText(address),
    isSealed: opened.isSealed,
    reloadKeys,
    announce: (self) => discovery.announce(self),
    detect: (timeoutMs) => discovery.detect(timeoutMs),
    close: async () => opened.close(),
  };
}

function keyFiles(dataDirectory: string): KeyFiles {
  return {
    has(zone) {
      try {
        return readKeyFile(dataDirectory, zone).entries.some(({ state }) => state === 'use');
      } catch (error) {
        if (AppError.is(error) && error.code === 'NOT_FOUND') return false;
        throw error;
      }
    },
    zones: () => [...readKeyFiles(dataDirectory).keys()],
  };
}

import { join } from 'node:path';
import type { AgentConfig } from '@/agent/config/config';
import type { Cancel, Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import { MemberSignatures } from '../gossip/member-signature';
import { openLineage, reopenIdentity } from '../identity';
import { KV_CONTEXT, type KvEntry } from './kv-entry';
import { KvFile } from './kv-file';
import { KvPeers, type KvPeersDeps } from './kv-peers';
import { type KvRefusals, KvReplica } from './kv-replica';
import { KvStore } from './kv-store';

export interface KeyValuesDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly config: Pick<AgentConfig, 'dataDirectory' | 'kv'>;
  readonly uplink: { readonly nodeId: string };
}

type KnownCluster = KvPeersDeps['cluster'] & {
  readonly zone: string;
  onChange?(listener: () => void): Cancel;
};

export interface KvStatus {
  readonly keys: number;
  /** Their size, as counted towards the store's limit. */
  readonly sizeBytes: number;
  readonly refused: KvRefusals;
}

interface OpenStore {
  readonly zone: string;
  readonly replica: KvReplica;
  readonly store: KvStore;
}

/** The key-value store of this agent's zone; each zone has its own, in `<data>/kv/<zone>.jsonl`. */
export class KeyValues {
  readonly #deps: KeyValuesDeps;
  readonly #cluster: KnownCluster;
  readonly #peers: KvPeers;
  readonly #listeners = new Set<(entry: KvEntry) => void>();
  #opened: OpenStore | undefined;

  constructor(deps: KeyValuesDeps, cluster: KnownCluster) {
    this.#deps = deps;
    this.#cluster = cluster;
    const log = deps.log.part('kv');
    this.#peers = new KvPeers({ ...deps, log, cluster, replica: () => this.#open().replica });
    cluster.onChange?.(() => this.#peers.membersChanged());
  }

  get zone(): string {
    return this.#cluster.zone;
  }

  get store(): KvStore {
    return this.#open().store;
  }

  /** Why the store may lack keys of its zone; otherwise empty. */
  get gap(): string {
    return this.#peers.gap;
  }

  /** The store's size and the counts of rejected peer entries. */
  status(): KvStatus {
    const { replica, store } = this.#open();
    return { keys: store.list().length, sizeBytes: replica.sizeBytes, refused: replica.refusals };
  }

  /** Follows local and replicated writes, including deletions. */
  onChange(listener: (entry: KvEntry) => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  start(): void {
    this.#peers.start();
  }

  stop(): void {
    this.#peers.stop();
  }

  #open(): OpenStore {
    const { clock, config, uplink } = this.#deps;
    const { nodeId } = uplink;
    const { zone } = this.#cluster;
    if (this.#opened?.zone === zone) return this.#opened;
    const log = this.#deps.log.part('kv');
    const file = new KvFile(join(config.dataDirectory, 'kv', `${zone}.jsonl`));
    const replica = new KvReplica({
      clock,
      log,
      file,
      zone,
      nodeId,
      writers: config.kv.writers,
      onChange: (entry) => {
        for (const listener of this.#listeners) listener(entry);
      },
    });
    const store = new KvStore({
      clock,
      zone,
      nodeId,
      replica,
      sign: (text) => this.#sign(text),
      nameOf: (id) => this.#cluster.membership?.find(id)?.metadata.name ?? id,
      written: (entry) => this.#peers.broadcast(entry),
    });
    this.#opened = { zone, replica, store };
    return this.#opened;
  }

  /** Reads the key on each write, because it may be rotated at runtime. Writes are rare. */
  #sign(text: string): Uint8Array {
    const { dataDirectory } = this.#deps.config;
    const signer = reopenIdentity(dataDirectory);
    const lineage = openLineage(dataDirectory, signer);
    return new MemberSignatures({ signer, lineage }).signText(KV_CONTEXT, text);
  }
}

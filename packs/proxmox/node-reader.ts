import type { CollectContext } from '@/agent/collectors/define-collector';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { messageOf } from '@/common/base/errors';
import type { Api } from './api';
import { Schedules } from './backup-jobs';
import { BackupListings } from './backup-listings';
import { type BackupReading, readBackups } from './backups';
import { type Cluster, readCluster } from './cluster';
import { trackGuests } from './guest-tracker';
import type { Item } from './item';
import { readReplication } from './replication';
import { readThinPools, type ThinPool } from './storage';

/** One part can fail without hiding the others. */
export type Part<Value> = { readonly value: Value } | { readonly error: string };

export interface NodeReading {
  readonly cluster: Cluster;
  readonly latencyMs: number;
  readonly guests: Part<readonly Item[]>;
  readonly thinPools: Part<readonly ThinPool[]>;
  readonly replication: Part<readonly Item[]>;
  readonly backups: Part<BackupReading>;
}

type Context = Pick<CollectContext, 'host' | 'memory' | 'parameters' | 'signal'>;

const PART_LIMIT_MS = 12_000;
const RETRY_MS = 60_000;
/** Runs are on a grid, but do not start at the exact millisecond. */
const EARLY_MS = 5_000;

/** A part that changes slowly, or is expensive for the host. */
class SlowPart<Value> {
  readonly #intervalMs: number;
  #last: { readonly atMs: number; readonly part: Part<Value> } | undefined;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  async get(nowMs: number, read: () => Promise<Value>): Promise<Part<Value>> {
    const last = this.#last;
    const waitMs = last !== undefined && 'error' in last.part ? RETRY_MS : this.#intervalMs;
    if (last !== undefined && nowMs - last.atMs < waitMs - EARLY_MS) return last.part;
    const part = await attempt(read);
    this.#last = { atMs: nowMs, part };
    return part;
  }

  expire(): void {
    this.#last = undefined;
  }
}

/** Reads each part of the API as often as it needs. */
export class NodeReader {
  readonly #thinPools = new SlowPart<readonly ThinPool[]>(120_000);
  readonly #replication = new SlowPart<readonly Item[]>(120_000);
  readonly #backups = new SlowPart<BackupReading>(300_000);
  readonly #kept = { schedules: new Schedules(), listings: new BackupListings() };
  #layout = '';

  async read(api: Api, context: Context): Promise<NodeReading> {
    const { host, parameters, signal } = context;
    const begunMs = host.nowMs();
    const cluster = await readCluster(api, host);
    const latencyMs = host.nowMs() - begunMs;
    const limited = (limitMs = PART_LIMIT_MS): Api => ({
      ...api,
      signal: timeLimit(signal, limitMs),
    });
    const guests = await attempt(() => trackGuests(limited(6_000), cluster, context));
    const lateSeconds = 60 * parameters.whole('replication_late_minutes');
    const layout = layoutOf(cluster);
    if (this.#kept.listings.hasNews || layout !== this.#layout) this.#backups.expire();
    this.#layout = layout;
    const [thinPools, replication, backups] = await Promise.all([
      this.#thinPools.get(begunMs, () => readThinPools(limited(), cluster)),
      this.#replication.get(begunMs, () => readReplication(limited(), cluster, lateSeconds)),
      this.#backups.get(begunMs, () => readBackups(limited(), cluster, context, this.#kept)),
    ]);
    if ('value' in backups && backups.value.isPartial) this.#backups.expire();
    return { cluster, latencyMs, guests, thinPools, replication, backups };
  }
}

/** The guests and storage that a reading of backups is valid for. */
function layoutOf({ guests, storage }: Cluster): string {
  const parts = [
    ...guests.map(({ vmid }) => vmid),
    ...storage.map((one) => `${one.storage} ${one.status}`),
  ];
  return parts.sort().join();
}

async function attempt<Value>(read: () => Promise<Value>): Promise<Part<Value>> {
  try {
    return { value: await read() };
  } catch (error) {
    return { error: messageOf(error) };
  }
}

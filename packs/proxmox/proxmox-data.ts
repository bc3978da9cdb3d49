import type { CollectorParameters } from '@/agent/collectors/define-collector';
import { percentOf } from '@/agent/collectors/percent-of';
import { coverageItems } from './backups';
import type { Cluster } from './cluster';
import { bounded, type Item, someOf, unreadable } from './item';
import type { NodeReading, Part } from './node-reader';
import { quorumItems } from './quorum';
import { storageItem, thinPoolItems } from './storage';

/** Together, these stay within a collector's limits of 2,000 series and 512 KiB of facts. */
const GUEST_SERIES_MAX = 700;
const STORAGE_SERIES_MAX = 100;
const GUEST_LIST_BYTES = 100_000;
const OTHER_LIST_BYTES = 20_000;

export function proxmoxData(reading: NodeReading, parameters: CollectorParameters) {
  const { cluster, latencyMs, thinPools } = reading;
  const findings = findingsOf(reading, parameters);
  const running = cluster.guests.filter(({ status }) => status === 'running');
  const pools = 'value' in thinPools ? thinPools.value : [];
  return {
    available: 1,
    latency_ms: latencyMs,
    node: cluster.node,
    cluster: cluster.quorum?.name,
    guest_count: cluster.guests.length,
    running: cluster.hasStatus ? running.length : undefined,
    guests: Object.fromEntries(
      running
        .slice(0, GUEST_SERIES_MAX)
        .map(({ vmid, name, cpu, mem }) => [
          name ? `${vmid}-${name}` : String(vmid),
          { cpu_percent: cpu === undefined ? undefined : 100 * cpu, memory_used: mem },
        ]),
    ),
    storage: Object.fromEntries(
      cluster.storage
        .slice(0, STORAGE_SERIES_MAX)
        .map(({ storage, disk, maxdisk }) => [
          storage,
          { used: disk, size: maxdisk, used_percent: percentOf(disk, maxdisk) },
        ]),
    ),
    thin_pools: Object.fromEntries(
      pools
        .slice(0, STORAGE_SERIES_MAX)
        .map(({ name, dataPercent, metadataPercent }) => [
          name,
          { data_percent: dataPercent, metadata_percent: metadataPercent },
        ]),
    ),
    findings,
    incomplete: Object.entries(findings)
      .filter(([, items]) => items.some(({ is_list }) => is_list))
      .map(([name]) => name),
  };
}

function findingsOf(reading: NodeReading, parameters: CollectorParameters) {
  const { cluster, backups } = reading;
  const hiddenStorage = hiddenItems('storage list', 'Datastore.Audit on', cluster.hidden.storage);
  const hidden = hiddenItems('guest list', 'VM.Audit on', cluster.hidden.guests);
  const perGuest = (items: readonly Item[]) => bounded([...hidden, ...items], GUEST_LIST_BYTES);
  const other = (items: readonly Item[]) => bounded(items, OTHER_LIST_BYTES);
  const guests = unlessCurrent(cluster, 'guest status') ?? itemsOf('guest status', reading.guests);
  // Guests that are meant to be off have no item.
  const inUse = new Set(guests.filter(({ state }) => state !== 'skipped').map(({ name }) => name));
  return {
    guests: perGuest(guests),
    storage: other([
      ...hiddenStorage,
      ...(unlessCurrent(cluster, 'storage status') ?? cluster.storage.map(storageItem)),
    ]),
    thin_pools: other([
      ...hiddenStorage,
      ...mapped('thin pool status', reading.thinPools, (pools) => thinPoolItems(pools, cluster)),
    ]),
    quorum: other(quorumItems(cluster)),
    replication: other([...hidden, ...itemsOf('replication status', reading.replication)]),
    backups: perGuest(mapped('backup status', backups, ({ failures }) => failures)),
    backup_age: perGuest(mapped('backup status', backups, ({ ages }) => ages)),
    backup_coverage: perGuest(
      mapped('backup status', backups, ({ jobs }) => [
        ...guests.filter(({ is_list }) => is_list),
        ...coverageItems(cluster, jobs, inUse, parameters.texts('no_backup_tags')),
      ]),
    ),
  };
}

function unlessCurrent({ hasStatus }: Cluster, name: string): Item[] | undefined {
  const reason = 'pvestatd is stopped or hangs, which unreachable storage can cause';
  return hasStatus ? undefined : [unreadable(name, reason)];
}

function hiddenItems(name: string, lack: string, hidden: readonly (string | number)[]): Item[] {
  return hidden.length > 0
    ? [unreadable(name, `the API token lacks ${lack} ${someOf(hidden)}`)]
    : [];
}

function itemsOf(name: string, part: Part<readonly Item[]>): readonly Item[] {
  return mapped(name, part, (items) => items);
}

function mapped<Value>(
  name: string,
  part: Part<Value>,
  toItems: (value: Value) => readonly Item[],
): readonly Item[] {
  return 'value' in part ? toItems(part.value) : [unreadable(name, part.error)];
}

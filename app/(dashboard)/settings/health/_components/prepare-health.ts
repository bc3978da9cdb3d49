import type { ServerHealth } from '@/common/admin/server-health';
import { formatVersion } from '@/common/base/commit';
import {
  formatBytes,
  formatCount,
  formatMs,
  formatPlural,
  formatSeconds,
  NOT_KNOWN,
} from '@/common/base/format';

export interface Fact {
  readonly name: string;
  readonly value: string;
  /** Secondary text beside the value. */
  readonly note?: string;
}

export function processFacts(health: ServerHealth): Fact[] {
  const { memory, loop } = health;
  return [
    { name: 'Uptime', value: formatSeconds((health.nowMs - health.startedMs) / 1_000) },
    {
      name: 'Memory',
      value: formatBytes(memory.rssBytes),
      note: `${formatBytes(memory.heapUsedBytes)} heap used`,
    },
    {
      name: 'Event loop delay',
      value: formatMs(loop.meanMs),
      note: `p99 ${formatMs(loop.p99Ms)}, max ${formatMs(loop.maxMs)}`,
    },
    {
      name: 'Version',
      value: formatVersion(health.version, health.commit),
      note: `Node.js ${health.nodeVersion}, MIT licence`,
    },
  ];
}

export function databaseFacts({ database, dataDirectory }: ServerHealth): Fact[] {
  return [
    { name: 'Type', value: DATABASE_KINDS[database.kind] },
    { name: 'State', value: DATABASE_WORDS[database.state], note: database.version },
    { name: 'Size', value: bytesOrUnknown(database.sizeBytes) },
    {
      name: 'Free space',
      value: bytesOrUnknown(database.freeBytes),
      ...(database.full ? { note: 'low disk space: new samples are rejected' } : {}),
    },
    { name: 'Queued statements', value: formatCount(database.waiting) },
    { name: 'Restarts', value: formatCount(database.restarts) },
    { name: 'Data directory', value: dataDirectory },
  ];
}

const DATABASE_WORDS: Readonly<Record<ServerHealth['database']['state'], string>> = {
  open: 'Open',
  recovering: 'Restarting',
  closed: 'Closed',
};

const DATABASE_KINDS: Readonly<Record<ServerHealth['database']['kind'], string>> = {
  pglite: 'Embedded (PGlite)',
  postgres: 'External PostgreSQL',
};

/** One line per server; empty for a single server. */
export function serverFacts({ servers, nowMs }: ServerHealth): Fact[] {
  if (servers.others.length === 0) return [];
  const others = servers.others.map(({ id, address, sinceMs }) => ({
    name: `Server ${id}`,
    value: address === '' ? 'on the database host' : `at ${address}`,
    note: `for ${formatSeconds(Math.max(0, nowMs - sinceMs) / 1_000)}`,
  }));
  return [{ name: `Server ${servers.own}`, value: 'this server' }, ...others];
}

export function ingestFacts({ ingest }: ServerHealth): Fact[] {
  return [
    { name: 'Agents connected', value: formatCount(ingest.agentsConnected) },
    { name: 'Browser connections', value: formatCount(ingest.pagesConnected) },
    {
      name: 'Reports',
      value: formatCount(ingest.reports),
      note: `${formatCount(ingest.repeatedReports)} repeated`,
    },
    {
      name: 'Samples ingested',
      value: formatCount(ingest.samples),
      note: `${formatCount(ingest.refusedSamples)} rejected`,
    },
    {
      name: 'Ingest latency',
      value: formatMs(ingest.commitMsMedian),
      note: `max ${formatMs(ingest.commitMsMax)}`,
    },
  ];
}

export function storeFacts({ store }: ServerHealth): Fact[] {
  if (store.external !== undefined) {
    return [
      { name: 'Engine', value: store.external.name },
      { name: 'Queue', value: formatBytes(store.journalBytes) },
    ];
  }
  return [
    { name: 'Series', value: formatCount(store.series) },
    {
      name: 'Not sealed yet',
      value: formatPlural(store.openSamples, 'sample'),
      note: `journal ${formatBytes(store.journalBytes)}`,
    },
    {
      name: 'Sealed',
      value: formatPlural(store.sealedChunks, 'chunk'),
      note: formatBytes(store.sealedBytes),
    },
  ];
}

function bytesOrUnknown(bytes: number | null): string {
  return bytes === null ? NOT_KNOWN : formatBytes(bytes);
}

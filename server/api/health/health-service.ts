import type { ServerHealth } from '@/common/admin/server-health';
import type { Clock } from '@/common/base/clock';
import { COMMIT } from '@/common/base/commit';
import { messageOf } from '@/common/base/errors';
import { findDeliveryProblems } from '@/server/alerting/channels/delivery-health';
import type { Database, DatabaseHealth } from '@/server/db/database';
import type { Committer } from '@/server/ingest/committer';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import type { LoopMonitor } from './loop-monitor';

export interface HealthServiceDeps {
  readonly database: Database;
  readonly samples: SampleStore;
  readonly committer: Committer;
  readonly loop: LoopMonitor;
  readonly clock: Clock;
  readonly version: string;
  readonly dataDirectory: string;
  /** Problems reported by other modules, one sentence each. */
  readonly problems?: () => readonly string[];
  /** Open sockets by client type. */
  readonly connections: () => { readonly agents: number; readonly pages: number };
}

export type HealthService = ReturnType<typeof createHealthService>;

const LOOP_P99_MS_MAX = 250;
const MIB = 1024 * 1024;

export function createHealthService(deps: HealthServiceDeps) {
  const startedMs = deps.clock.wallMs();

  /** The health of this process, from memory. */
  function server(stored: readonly string[] = []): ServerHealth {
    const database = deps.database.health();
    const loop = deps.loop.delay();
    const problems = [...problemsOf(database, loop.p99Ms), ...(deps.problems?.() ?? []), ...stored];
    const store = deps.samples.stats();
    const ingest = deps.committer.stats();
    const connections = deps.connections();
    const memory = process.memoryUsage();
    return {
      version: deps.version,
      commit: COMMIT,
      nodeVersion: process.versions.node,
      startedMs,
      nowMs: deps.clock.wallMs(),
      state: database.state === 'open' ? (problems.length === 0 ? 'ok' : 'degraded') : 'failing',
      problems,
      servers: { own: deps.database.channel.id, others: deps.database.channel.others },
      memory: { rssBytes: memory.rss, heapUsedBytes: memory.heapUsed },
      loop,
      database: { kind: deps.database.kind, ...database },
      ingest: {
        agentsConnected: connections.agents,
        pagesConnected: connections.pages,
        reports: ingest.reports,
        repeatedReports: ingest.repeated,
        samples: ingest.samples,
        refusedSamples: Object.values(store.refused).reduce((sum, count) => sum + count, 0),
        commitMsMedian: ingest.commitMsMedian,
        commitMsMax: ingest.commitMsMax,
      },
      store: {
        series: store.openSeries,
        openSamples: store.openSamples,
        sealedChunks: store.sealedChunks,
        sealedBytes: store.sealedBytes,
        journalBytes: store.journalBytes,
        ...(store.external && { external: store.external }),
      },
      dataDirectory: deps.dataDirectory,
    };
  }

  return {
    server,

    /** The one list of problems for the dashboard, the API and the CLI. Readiness ignores it. */
    async report(): Promise<ServerHealth> {
      if (deps.database.health().state !== 'open') return server();
      const delivery = await findDeliveryProblems(deps.database).catch((error: unknown) => [
        `The delivery status cannot be read: ${messageOf(error)}`,
      ]);
      return server(delivery);
    },

    /** Rejected samples by reason. */
    refusedSamples: () => deps.samples.stats().refused,
  };
}

function problemsOf(database: DatabaseHealth, loopP99Ms: number): string[] {
  const { state, full, freeBytes, restarts } = database;
  const problems: string[] = [];
  if (state !== 'open') problems.push(`The database is ${state}.`);
  if (full) {
    const free = freeBytes === null ? 'too little' : `${Math.floor(freeBytes / MIB)} MiB`;
    problems.push(
      `The disk is nearly full (${free} left): agents queue their reports until space is freed.`,
    );
  }
  if (restarts > 0) {
    const times = restarts === 1 ? 'once' : `${restarts} times`;
    problems.push(`The database had to be restarted ${times} since the server started.`);
  }
  if (loopP99Ms > LOOP_P99_MS_MAX) {
    problems.push(`The server is slow: p99 event loop delay is ${Math.round(loopP99Ms)} ms.`);
  }
  return problems;
}

import { setTimeout as sleep } from 'node:timers/promises';
import { Counter, collectDefaultMetrics, Gauge, Registry } from 'prom-client';
import type { Services } from '../services';
import type { HealthService } from './health-service';

interface Exposed {
  readonly name: string;
  readonly help: string;
  readonly value: (
    health: ReturnType<HealthService['server']>,
    services: ExposedServices,
  ) => number;
}

export type ExposedServices = Pick<Services, 'health' | 'forwarding' | 'received'>;

const EXPOSED: readonly Exposed[] = [
  {
    name: 'opsbro_server_ready',
    help: 'Whether the server is healthy.',
    value: ({ state }) => (state === 'failing' ? 0 : 1),
  },
  {
    name: 'opsbro_agents_connected',
    help: 'Agents with an open session.',
    value: ({ ingest }) => ingest.agentsConnected,
  },
  {
    name: 'opsbro_pages_connected',
    help: 'Browser pages with an open socket.',
    value: ({ ingest }) => ingest.pagesConnected,
  },
  {
    name: 'opsbro_reports_total',
    help: 'Reports committed since the start.',
    value: ({ ingest }) => ingest.reports,
  },
  {
    name: 'opsbro_reports_repeated_total',
    help: 'Duplicate reports.',
    value: ({ ingest }) => ingest.repeatedReports,
  },
  {
    name: 'opsbro_samples_total',
    help: 'Samples committed since the start.',
    value: ({ ingest }) => ingest.samples,
  },
  {
    name: 'opsbro_commit_seconds_median',
    help: 'Time from receipt to acknowledgement of the last reports, median.',
    value: ({ ingest }) => ingest.commitMsMedian / 1_000,
  },
  {
    name: 'opsbro_series_open',
    help: 'Series with samples in memory.',
    value: ({ store }) => store.series,
  },
  {
    name: 'opsbro_journal_bytes',
    help: 'Size of the sample journal.',
    value: ({ store }) => store.journalBytes,
  },
  {
    name: 'opsbro_database_bytes',
    help: 'Size of the database on disk; 0 if unknown.',
    value: ({ database }) => database.sizeBytes ?? 0,
  },
  {
    name: 'opsbro_database_restarts_total',
    help: 'Restarts of the embedded database.',
    value: ({ database }) => database.restarts,
  },
  {
    name: 'opsbro_disk_full',
    help: 'Whether ingestion is paused because disk space is low.',
    value: ({ database }) => (database.full ? 1 : 0),
  },
  {
    name: 'opsbro_received_samples_total',
    help: 'Samples received from remote write, scripts and Graphite.',
    value: (_, { received }) => received.counts.samples,
  },
  {
    name: 'opsbro_forwarded_samples_total',
    help: 'Samples accepted by forwarding targets.',
    value: (_, { forwarding }) => forwarding.stats().sent,
  },
  {
    name: 'opsbro_forwarded_samples_refused_total',
    help: 'Samples rejected by forwarding targets.',
    value: (_, { forwarding }) => forwarding.stats().refused,
  },
  {
    name: 'opsbro_forwarded_samples_dropped_total',
    help: 'Samples dropped because the forwarding queue was full.',
    value: (_, { forwarding }) => forwarding.stats().dropped,
  },
  {
    name: 'opsbro_forwarded_samples_waiting',
    help: 'Samples queued for forwarding.',
    value: (_, { forwarding }) => forwarding.stats().waiting,
  },
];

interface Refused extends Omit<Exposed, 'value'> {
  readonly byReason: (services: ExposedServices) => Readonly<Record<string, number>>;
}

const REFUSED: readonly Refused[] = [
  {
    name: 'opsbro_samples_refused_total',
    help: 'Samples dropped or adjusted on ingestion.',
    byReason: ({ health }) => health.refusedSamples(),
  },
  {
    name: 'opsbro_received_samples_refused_total',
    help: 'Rejected samples from remote write, scripts and Graphite.',
    byReason: ({ received }) => received.counts.refused,
  },
  {
    name: 'opsbro_line_connections_refused_total',
    help: 'Graphite connections closed by the server.',
    byReason: ({ received }) => received.counts.refusedConnections,
  },
];

/**
 * The server's own metrics for Prometheus.
 * @see https://prometheus.io/docs/instrumenting/exposition_formats/
 */
export function createExposition(services: ExposedServices) {
  const { health } = services;
  const registry = new Registry();
  let processMetrics: Promise<void> | undefined;
  let now = health.server();
  for (const { name, help, value } of EXPOSED) {
    const registers = [registry];
    if (name.endsWith('_total')) {
      new Counter({
        name,
        help,
        registers,
        collect() {
          this.reset();
          this.inc(value(now, services));
        },
      });
    } else {
      new Gauge({
        name,
        help,
        registers,
        collect() {
          this.set(value(now, services));
        },
      });
    }
  }
  for (const { name, help, byReason } of REFUSED) {
    new Counter({
      name,
      help,
      labelNames: ['reason'],
      registers: [registry],
      collect() {
        this.reset();
        for (const [reason, count] of Object.entries(byReason(services)))
          this.inc({ reason }, count);
      },
    });
  }

  return {
    contentType: registry.contentType,
    async text(): Promise<string> {
      processMetrics ??= startProcessMetrics(registry);
      await processMetrics;
      now = health.server();
      return registry.metrics();
    },
  };
}

const LOOP_TICK_MS = 10;

/** Starts on the first scrape, because the event loop monitor wakes the process at every tick. */
async function startProcessMetrics(register: Registry): Promise<void> {
  collectDefaultMetrics({ register, eventLoopMonitoringPrecision: LOOP_TICK_MS });
  // An empty histogram would report a minimum lag of 2^63 ns.
  for (let tick = 0; tick < 3; tick++) await sleep(LOOP_TICK_MS);
}

import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import type { Claims } from '@/server/platform/jobs/claims';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { createExploreService, type ExploreService } from './explore/explore-service';
import { type ForwardConfig, type Forwarding, openForwarding } from './forwarding/forwarding';
import { createGraphiteService, type GraphiteService } from './graphite/graphite-service';
import { type ListenAddress, openLinePort } from './graphite/lines/open-line-port';
import { createMetricService, type MetricService } from './metric-service';
import { createPrometheusService, type PrometheusService } from './prometheus/prometheus-service';
import { createSampleReceiver, type SampleReceiver } from './prometheus/sample-receiver';
import type { Retention } from './storage/retention';
import { createSampleStore, type ExternalStore, type SampleStore } from './storage/sample-store';
import { startSealer } from './storage/sealer';
import { forgetCopy } from './victoria/history-copy';
import { pollLiveSamples } from './victoria/live-poller';
import { storeStatus } from './victoria/store-status';
import type { VictoriaConfig } from './victoria/victoria-config';
import { VictoriaSampleStore } from './victoria/victoria-sample-store';

export interface MetricsModuleDeps {
  readonly lifecycle: Lifecycle;
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  readonly claims: Claims;
  readonly retention?: Retention;
  /** The Graphite plaintext listen address. */
  readonly lines?: ListenAddress | undefined;
  /** Replaces the embedded sample store. */
  readonly victoria?: VictoriaConfig | undefined;
  readonly forward?: ForwardConfig | undefined;
}

export interface MetricsModule {
  readonly samples: SampleStore;
  readonly externalStore: ExternalStore | undefined;
  readonly metrics: MetricService;
  readonly services: {
    readonly metrics: MetricService;
    readonly explore: ExploreService;
    readonly forwarding: Forwarding;
    readonly graphite: GraphiteService;
    readonly prometheus: PrometheusService;
    readonly received: SampleReceiver;
  };
}

/** Creates the sample store, its query services and its maintenance tasks. */
export async function openMetricsModule(deps: MetricsModuleDeps): Promise<MetricsModule> {
  const forwarding = openForwarding(deps);
  const { samples, metrics, externalStore, close } = deps.victoria
    ? await openVictoriaStore(deps.victoria, deps, forwarding)
    : await openEmbeddedStore(deps, forwarding);
  deps.lifecycle.onExpire('samples', (nowMs) => samples.expire(nowMs));
  const received = createSampleReceiver({ ...deps, store: samples });
  const lines =
    deps.lines &&
    (await openLinePort(deps.lines, { ...deps, store: samples, counts: received.counts }));
  const graphite = createGraphiteService({ ...deps, externalStore, store: samples });
  const prometheus = createPrometheusService({ ...deps, store: samples });
  deps.lifecycle.onStop(async () => {
    forwarding.stop();
    await lines?.close();
    await close();
  });
  return {
    samples,
    externalStore,
    metrics,
    services: {
      metrics,
      explore: createExploreService({ ...deps, graphite, prometheus }),
      forwarding,
      graphite,
      prometheus,
      received,
    },
  };
}

interface OpenStore extends Omit<MetricsModule, 'services'> {
  close(): Promise<void>;
}

async function openEmbeddedStore(
  deps: MetricsModuleDeps,
  forwarding: Forwarding,
): Promise<OpenStore> {
  const claim = deps.claims.claim('samples');
  const samples = createSampleStore({
    ...deps,
    claim,
    onForeignFrame: (frame) => metrics.publishForeign(frame),
  });
  const metrics = createMetricService({ store: samples, forward: forwarding.take });
  await samples.open();
  // Ends the alerts about VictoriaMetrics without a recovery.
  await storeStatus.clear(deps.database);
  await forgetCopy(deps.database);
  const sealer = startSealer({ ...deps, store: samples, claim });
  async function close(): Promise<void> {
    await sealer.stop();
    await samples.close();
  }
  return { samples, metrics, externalStore: undefined, close };
}

async function openVictoriaStore(
  config: VictoriaConfig,
  deps: MetricsModuleDeps,
  forwarding: Forwarding,
): Promise<OpenStore> {
  // The server that evaluates rules also reports outages, so that rules never pause unnoticed.
  const store = new VictoriaSampleStore(config, { ...deps, claim: deps.claims.claim('rules') });
  const metrics = createMetricService({ store, externalStore: store, forward: forwarding.take });
  await store.open();
  const poller = pollLiveSamples({ store, metrics, clock: deps.clock });
  async function close(): Promise<void> {
    await Promise.all([poller.stop(), store.close()]);
  }
  return { samples: store, metrics, externalStore: store, close };
}

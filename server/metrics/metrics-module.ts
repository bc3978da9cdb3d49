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
import { createSampleStore, type SampleStore } from './storage/sample-store';
import { startSealer } from './storage/sealer';

export interface MetricsModuleDeps {
  readonly lifecycle: Lifecycle;
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  readonly claims: Claims;
  readonly retention?: Retention;
  /** The Graphite plaintext listen address. */
  readonly lines?: ListenAddress | undefined;
  readonly forward?: ForwardConfig | undefined;
}

export interface MetricsModule {
  readonly samples: SampleStore;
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
export async function openMetricsModule({
  claims,
  ...deps
}: MetricsModuleDeps): Promise<MetricsModule> {
  const claim = claims.claim('samples');
  const forwarding = openForwarding(deps);
  const samples = createSampleStore({
    ...deps,
    claim,
    onForeignFrame: (frame) => metrics.publishForeign(frame),
  });
  const metrics = createMetricService({ store: samples, forward: forwarding.take });
  await samples.open();
  const sealer = startSealer({ ...deps, store: samples, claim });
  deps.lifecycle.onExpire('samples', (nowMs) => samples.expire(nowMs));
  const received = createSampleReceiver({ ...deps, store: samples });
  const lines =
    deps.lines &&
    (await openLinePort(deps.lines, { ...deps, store: samples, counts: received.counts }));
  const graphite = createGraphiteService({ ...deps, store: samples });
  const prometheus = createPrometheusService({ ...deps, store: samples });
  deps.lifecycle.onStop(async () => {
    forwarding.stop();
    await lines?.close();
    await sealer.stop();
    await samples.close();
  });
  return {
    samples,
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

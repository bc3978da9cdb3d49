import { hostname } from 'node:os';
import type { CoveredAlert } from '@/common/alerting/engine/alert-settings';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import { createChannelSender } from '@/common/node/delivery/channel-sender';
import { systemRandom } from '@/common/node/system-random';
import type { SecretCipher } from '@/server/access/secrets/secret-cipher';
import type { Database } from '@/server/db/database';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Claims } from '@/server/platform/jobs/claims';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import type { AlertDispatcherDeps } from './alert-dispatcher';
import { AlertLeaderJob } from './alert-leader-job';
import { createAlertService } from './alert-service';
import { createAlertmanagerService } from './alertmanager-service';
import { createChannelService } from './channels/channel-service';
import { listChannels } from './channels/channel-store';
import { DeliveryWorker } from './channels/delivery-worker';
import { FailureWatch } from './failure-watch';
import { createAgentAlerts } from './fallback/agent-alerts';
import { HeartbeatSender } from './heartbeat';
import { expireAlerts } from './retention-store';
import { createRouteService } from './route-service';
import { createSilenceService } from './silences/silence-service';

export interface AlertingModuleDeps
  extends Pick<AlertDispatcherDeps, 'sources' | 'parents' | 'frozenAgents'> {
  readonly lifecycle: Lifecycle;
  readonly database: Database;
  readonly entries: TimelineStore;
  readonly samples: SampleStore;
  readonly audit: AuditService;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
  readonly claims: Claims;
  readonly cipher: SecretCipher;
  /** The server's data directory. */
  readonly directory: string;
  /** The server's public URL. */
  readonly origin: string;
  /** Programs that channels may run here; none by default. */
  readonly alertPrograms?: readonly string[] | undefined;
}

export type AlertingServices = ReturnType<typeof openAlertingModule>['services'];

/** Alerting is considered down after this long without an evaluation. */
const WORKING_MS = 60_000;

/** Creates the alerting pipeline and its user-facing services. */
export function openAlertingModule(deps: AlertingModuleDeps) {
  const { database, clock, claims, cipher: seal, origin, alertPrograms = [] } = deps;
  const courier = createChannelSender({ clock, programs: alertPrograms });
  const claim = claims.claim('alerts');
  const source = { name: hostname(), url: origin };
  const worker = new DeliveryWorker({
    ...deps,
    courier,
    claim,
    seal,
    isCurrent: (nodeId): boolean => leaderJob.isCurrent(nodeId),
  });
  const coveredAlert = (): CoveredAlert | undefined => failures.covered;
  const leaderJob = new AlertLeaderJob({
    ...deps,
    claim,
    source,
    onMessages: () => worker.wake(),
    coveredAlert,
    isSuspended: (): boolean => failures.isStorageFailing,
  });
  const evaluationError = (): string | undefined => leaderJob.error;
  const failures = new FailureWatch({
    ...deps,
    claim,
    source,
    seal,
    courier,
    evaluationError,
    random: systemRandom(),
  });

  /** One working channel is enough. */
  async function isWorking(): Promise<boolean> {
    const { lookedMs } = leaderJob;
    if (lookedMs === null || clock.nowMs() - lookedMs > WORKING_MS) return false;
    const channels = (await listChannels(database)).filter(({ isOn }) => isOn);
    return channels.length === 0 || channels.some(({ trouble }) => trouble === null);
  }

  const heartbeat = new HeartbeatSender({ ...deps, seal, isWorking });
  leaderJob.start();
  failures.start();
  worker.start();
  heartbeat.start();
  const silences = createSilenceService(deps, deps.sources);
  deps.lifecycle.onStop(async () => {
    await heartbeat.stop();
    await leaderJob.stop();
    await failures.stop();
    await worker.stop();
  });
  deps.lifecycle.onExpire('alerts', (nowMs) => expireAlerts(database, nowMs));
  const channelDeps = { ...deps, courier, seal, source, heartbeat };
  const agents = createAgentAlerts({ ...deps, silences, seal, sourceName: source.name });
  return {
    channelDeps,
    /** Ends notifying, and gives agents the final log so that they repeat nothing. */
    async handOver(): Promise<void> {
      await leaderJob.stop();
      await worker.stop();
      await agents.flush();
    },
    coveredAlert,
    isFailureNotified: (): boolean => failures.hasNotified,
    agents,
    services: {
      alerts: createAlertService(deps),
      alertmanager: createAlertmanagerService(deps),
      channels: createChannelService(channelDeps),
      routes: createRouteService(deps),
      silences,
    },
  };
}

import {
  DEFAULT_INSTALLATION,
  type Installation,
  type InstallationFacts,
} from '@/common/admin/installation';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { TlsView } from '@/common/fleet/enrolment';
import type { ValidateDeployment } from '@/common/packs/pack-validation';
import { openAccessModule } from './access/access-module';
import type { OidcConfig } from './access/auth/oidc';
import type { PasswordCost } from './access/auth/password-hash';
import { openSecretsModule } from './access/secrets/secrets-module';
import { scopesOf } from './access/tokens/token-scopes';
import { openAlertingModule } from './alerting/alerting-module';
import { FrozenAgents } from './alerting/frozen-agents';
import { findMaintenance } from './alerting/silences/node-maintenance';
import { appRouter } from './api/app-router';
import { createDemonstrationService } from './api/demonstration/demonstration-service';
import { openHealthModule } from './api/health/health-module';
import { tlsProblems } from './api/http/tls-problems';
import { createMonitoringServices } from './api/monitoring-services';
import { createSearchService } from './api/search/search-service';
import type { Services } from './api/services';
import { createSummaryService } from './api/summary/summary-service';
import { AgentEnforcement } from './compliance/agent-enforcement';
import type { Database } from './db/database';
import { openDevicesModule } from './devices/devices-module';
import { withThresholdCleanup } from './devices/threshold-cleanup';
import { AgentBuildService } from './fleet/builds/agent-build-service';
import { createExecService } from './fleet/exec/exec-service';
import { openMembershipModule } from './fleet/membership/membership-module';
import { createDocumentStore } from './fleet/nodes/document-store';
import { openNodeModule } from './fleet/nodes/node-module';
import { createNodeResolver } from './fleet/nodes/node-resolver';
import { createNodeStore } from './fleet/nodes/node-store';
import { openZoneModule } from './fleet/zones/zone-module';
import { openHistoryModule } from './history/history-module';
import type { AgentSessions } from './ingest/agent-sessions';
import { openEnrolmentModule } from './ingest/enrolment/enrolment-module';
import { openIngestModule } from './ingest/ingest-module';
import { createRetirementService } from './ingest/retirement/retirement-service';
import { openRulesModule } from './metric-rules/rules-module';
import { isFixedSourceId } from './metrics/fixed-source-id';
import type { ForwardConfig } from './metrics/forwarding/forwarding';
import type { ListenAddress } from './metrics/graphite/lines/open-line-port';
import { openMetricsModule } from './metrics/metrics-module';
import type { Retention } from './metrics/storage/retention';
import type { VictoriaConfig } from './metrics/victoria/victoria-config';
import { createCheckStore } from './monitoring/checks/check-store';
import { createCollectorService } from './monitoring/collectors/collector-service';
import { createCollectorStore } from './monitoring/collectors/collector-store';
import { DeployedMonitors } from './monitors/deployed-monitors';
import { openMonitorsModule } from './monitors/monitors-module';
import { ParentFeed } from './monitors/parents/parent-feed';
import { OnDemandProber } from './monitors/services/on-demand-prober';
import { authoriseNodeChanges } from './packs/effects/authorise-effects';
import { createFormWriter } from './packs/form-writer';
import { createCustomCheckService } from './packs/forms/custom-check-service';
import { createHostAccessService } from './packs/forms/host-access-service';
import { createRuleFormService } from './packs/forms/rule-form-service';
import { createServiceFormService } from './packs/forms/service-form-service';
import { createThresholdService } from './packs/forms/threshold-service';
import { createWatchService } from './packs/forms/watch-service';
import { openPacksModule } from './packs/packs-module';
import { openPatchingModule } from './patching/patching-module';
import { type BackupConfig, openBackupModule } from './platform/backups/backup-module';
import { RetentionJob } from './platform/jobs/retention-job';
import { WatchedClock } from './platform/jobs/watched-clock';
import { isLoopbackHost } from './platform/loopback';
import { openPlatformModule } from './platform/platform-module';
import { openRequestModule } from './platform/requests/request-service';
import type { TimelineService } from './platform/timeline/timeline-service';
import { PROBLEM_SOURCES } from './problem-sources';
import { createProvisioningService } from './provisioning/provisioning-service';
import { openStatusPageModule } from './status-page/status-page-module';

export interface WireDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  readonly directory: string;
  readonly origin: string;
  readonly installation?: Installation | undefined;
  readonly tls?: (() => TlsView) | undefined;
  readonly oidc?: OidcConfig | undefined;
  readonly passwordCost?: PasswordCost | undefined;
  readonly databaseUrl?: string | undefined;
  readonly backup?: BackupConfig | undefined;
  /** Retention of samples and roll-ups. */
  readonly retention?: Retention;
  /** The Graphite listener; off by default. */
  readonly lines?: ListenAddress | undefined;
  /** Replaces the embedded sample store. */
  readonly victoria?: VictoriaConfig | undefined;
  readonly forward?: ForwardConfig | undefined;
  /** Programs that alert channels may run; none by default. */
  readonly alertPrograms?: readonly string[] | undefined;
  /** Default: a thread of the built agent. */
  readonly validateDeployment?: ValidateDeployment | undefined;
  readonly version: string;
  readonly connections: () => { readonly agents: number; readonly pages: number };
}

export interface WiredServices {
  readonly services: Services;
  readonly sessions: AgentSessions;
  /** Call before a stop, while agents are still connected. */
  handOverAlerts(): Promise<void>;
  stop(): Promise<void>;
}

function tlsProblemsOf({ tls, clock }: WireDeps): string[] {
  return tls === undefined ? [] : tlsProblems(tls(), clock.wallMs());
}

function installationOf({ installation, origin }: WireDeps): InstallationFacts {
  const hasLoopbackUrl = isLoopbackHost(new URL(origin).hostname.replace(/^\[|\]$/g, ''));
  return { kind: installation ?? DEFAULT_INSTALLATION, hasLoopbackUrl };
}

async function reportStart(timeline: TimelineService, version: string): Promise<void> {
  const text = `the server ${version} started`;
  await timeline.record({ kind: 'server-started', nodeId: null, actor: 'server', text });
}

function createStores(database: Database) {
  return {
    nodes: createNodeStore(database),
    checks: createCheckStore(database),
    collectors: createCollectorStore(database),
    documents: createDocumentStore(database),
  };
}

/** Opens the topics, each after those that it uses. They register their shutdown and retention. */
export async function wireServices(given: WireDeps): Promise<WiredServices> {
  const deps = { ...given, clock: new WatchedClock(given.clock) };
  const { database, clock, log } = deps;
  const platform = await openPlatformModule(deps);
  const { lifecycle, claims, audit, timeline } = platform;
  const base = { ...deps, ...platform, ...createStores(database), authoriseNodeChanges };
  const retention = new RetentionJob({
    ...base,
    // Samples must expire on the server that seals them.
    claim: claims.claim('samples'),
    log: log.part('retention'),
  });
  await retention.watchClock();
  const storage = await openMetricsModule({ ...base, log: log.part('samples') });
  const stored = { ...base, samples: storage.samples, metrics: storage.metrics };
  const backups = await openBackupModule({
    ...base,
    claim: claims.claim('backup'),
    log: log.part('backups'),
  });
  const enrolment = await openEnrolmentModule({ ...stored, log: log.part('enrolment') });
  const encryption = await openSecretsModule(deps);
  const requestModule = openRequestModule({ ...base, ...encryption, log: log.part('requests') });
  const { requests } = requestModule;
  const shared = {
    ...stored,
    ...encryption,
    identity: enrolment.identity,
    requests,
    ask: requests.ask,
  };
  const topic = (name: string) => ({ ...shared, log: log.part(name) });

  const zones = await openZoneModule(topic('zones'));
  const packs = await openPacksModule({
    ...topic('packs'),
    memberProber: new OnDemandProber(shared),
  });
  const access = openAccessModule({ ...base, scopes: scopesOf(appRouter._def.procedures) });
  const nodes = openNodeModule({
    ...topic('nodes'),
    maintenanceAt: (nowMs) => findMaintenance(database, nowMs),
  });
  const { membership } = openMembershipModule({ ...topic('membership'), nodes });
  const history = openHistoryModule(topic('history'));
  const alerting = openAlertingModule({
    ...topic('alerts'),
    sources: PROBLEM_SOURCES,
    parents: new ParentFeed(shared),
    frozenAgents: new FrozenAgents(clock, requests.ask),
  });
  const { revisions, packEditor: editor } = packs.services;
  const writeForm = createFormWriter({ database, clock, revisions });
  const forms = { database, revisions, editor, writeForm };
  const { received } = storage.services;
  const monitors = openMonitorsModule({
    ...topic('monitors'),
    ...forms,
    received,
    channelDeps: alerting.channelDeps,
  });
  const queryRules = openRulesModule({
    ...topic('rules'),
    ...storage.services,
    externalStore: storage.externalStore,
  }).service;
  const agentBuilds = new AgentBuildService(topic('builds'));
  const { silences } = alerting.services;
  const patches = openPatchingModule({ ...topic('patches'), silences, builds: agentBuilds });
  const monitoring = createMonitoringServices(shared);
  const sources = {
    checks: monitoring.checks,
    database,
    clock,
    queryRules,
    deployedMonitors: new DeployedMonitors(database),
  };
  retention.start();
  // Out of order: the jobs above would otherwise wait for their requests to time out.
  lifecycle.onStop(() => requestModule.stop());
  const { sessions, committer } = openIngestModule({
    ...topic('agents'),
    ...enrolment,
    zones: zones.agents,
    agentAlerts: alerting.agents,
    coveredAlert: alerting.coveredAlert,
    isFailureNotified: alerting.isFailureNotified,
    packs: packs.agents,
    enforcement: new AgentEnforcement(shared),
    requests: requestModule.endpoint,
  });
  const thresholds = createThresholdService(forms);
  const { admission } = enrolment.services;
  const removeNode = withThresholdCleanup({ ...topic('devices'), thresholds }, admission.remove);
  const devices = openDevicesModule({ ...topic('devices'), committer, removeNode });
  const health = openHealthModule({
    ...shared,
    committer,
    dataDirectory: deps.directory,
    problems: () => [
      ...(storage.externalStore?.problems() ?? []),
      ...backups.problems(),
      ...storage.services.forwarding.problems(),
      ...retention.problems(),
      ...tlsProblemsOf(deps),
    ],
  });
  const collectors = createCollectorService(shared);
  const services: Services = {
    clock,
    audit,
    health,
    installation: installationOf(deps),
    membership,
    nodes,
    resolveNodeRefs: createNodeResolver(database, isFixedSourceId),
    past: history,
    queryRules,
    requests,
    timeline,
    ...access.services,
    ...zones.services,
    ...alerting.services,
    ...packs.services,
    ...enrolment.services,
    ...backups.services,
    ...monitors.services,
    ...openStatusPageModule({ ...shared, deployed: sources.deployedMonitors }),
    ...storage.services,
    ...monitoring,
    agentBuilds,
    devices,
    search: createSearchService(sources),
    summary: createSummaryService({ ...sources, nodes, health, collectors }),
    thresholds,
    admission: { ...admission, remove: removeNode },
    retirement: createRetirementService({ ...shared, nodes, revoke: admission.revoke }),
    watches: createWatchService(forms),
    ruleForms: createRuleFormService({ ...forms, clock }),
    hostAccess: createHostAccessService({ ...forms, clock }),
    serviceForms: createServiceFormService(forms),
    customChecks: createCustomCheckService({ ...forms, previewRules: queryRules.preview }),
    collectors,
    demonstration: createDemonstrationService(),
    exec: createExecService(shared),
    patches,
    provisioning: createProvisioningService(alerting.channelDeps),
  };
  await claims.start();
  await reportStart(timeline, deps.version);
  return { services, sessions, handOverAlerts: alerting.handOver, stop: () => lifecycle.stop() };
}

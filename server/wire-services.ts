import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { TlsView } from '@/common/fleet/enrolment';
import { openAccessModule } from './access/access-module';
import type { OidcConfig } from './access/auth/oidc';
import type { PasswordCost } from './access/auth/password-hash';
import { scopesOf } from './access/tokens/token-scopes';
import { type AlertingModuleDeps, openAlertingModule } from './alerting/alerting-module';
import { openMonitorsModule } from './alerting/monitors/monitors-module';
import { expireAlerts } from './alerting/retention-store';
import { openRulesModule } from './alerting/rules/rules-module';
import { findMaintenance } from './alerting/silences/node-maintenance';
import { appRouter } from './api/app-router';
import { createDemonstrationService } from './api/demonstration/demonstration-service';
import { createHealthService, type HealthServiceDeps } from './api/health/health-service';
import { createLoopMonitor } from './api/health/loop-monitor';
import { tlsProblems } from './api/http/tls-problems';
import { createMonitoringServices } from './api/monitoring-services';
import type { Services } from './api/services';
import { AgentEnforcement, type AgentEnforcementDeps } from './compliance/agent-enforcement';
import { expireRuleEvents, RULE_EVENTS_RETENTION_MS } from './compliance/rule-event-store';
import { recordScores } from './compliance/score-store';
import type { Database } from './db/database';
import { createExecService } from './fleet/exec/exec-service';
import {
  expireMemberEvents,
  MEMBER_EVENTS_RETENTION_MS,
} from './fleet/membership/member-event-store';
import { openMembershipModule } from './fleet/membership/membership-module';
import { createDocumentStore } from './fleet/nodes/document-store';
import { expireNodeEvents, NODE_EVENTS_RETENTION_MS } from './fleet/nodes/node-event-store';
import { createNodeService } from './fleet/nodes/node-service';
import { createNodeStore } from './fleet/nodes/node-store';
import { type StalenessWatchDeps, startStalenessWatch } from './fleet/nodes/staleness-watch';
import { openZoneModule, type ZoneModuleDeps } from './fleet/zones/zone-module';
import { createHistoryService } from './history/history-service';
import { expireProcesses } from './history/process-store';
import { startSnapshotRecorder } from './history/snapshot-recorder';
import { expireSnapshots } from './history/snapshot-store';
import type { AgentSessions } from './ingest/agent-sessions';
import { openEnrolmentModule } from './ingest/enrolment/enrolment-module';
import { openIngestModule } from './ingest/ingest-module';
import type { ForwardConfig } from './metrics/forwarding/forwarding';
import type { ListenAddress } from './metrics/graphite/lines/open-line-port';
import { type MetricsModule, openMetricsModule } from './metrics/metrics-module';
import type { Retention } from './metrics/storage/retention';
import {
  CHECK_EVENTS_RETENTION_MS,
  expireCheckEvents,
} from './monitoring/checks/check-event-store';
import { createCheckStore } from './monitoring/checks/check-store';
import { createCollectorService } from './monitoring/collectors/collector-service';
import { createCollectorStore } from './monitoring/collectors/collector-store';
import { createFormWriter } from './packs/form-writer';
import { createCustomCheckService } from './packs/forms/custom-check-service';
import { createThresholdService } from './packs/forms/threshold-service';
import { openPacksModule } from './packs/packs-module';
import { openAuditService } from './platform/audit/audit-service';
import { type BackupConfig, openBackupModule } from './platform/backups/backup-module';
import { Claims } from './platform/jobs/claims';
import { createBus } from './platform/live/bus';
import { shareBus } from './platform/live/shared-bus';
import { openRequestModule } from './platform/requests/request-service';
import { createTimelineService, type TimelineService } from './platform/timeline/timeline-service';
import {
  createTimelineStore,
  ENTRIES_RETENTION_MS,
  expireEntries,
} from './platform/timeline/timeline-store';

export interface WireDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  readonly directory: string;
  readonly origin: string;
  readonly tls?: (() => TlsView) | undefined;
  readonly oidc?: OidcConfig | undefined;
  readonly passwordCost?: PasswordCost | undefined;
  readonly databaseUrl?: string | undefined;
  readonly backup?: BackupConfig | undefined;
  /** Retention of samples and roll-ups. */
  readonly retention?: Retention;
  /** The Graphite listener; off by default. */
  readonly lines?: ListenAddress | undefined;
  readonly forward?: ForwardConfig | undefined;
  /** Programs that alert channels may run; none by default. */
  readonly alertPrograms?: readonly string[] | undefined;
  readonly version: string;
  readonly connections: () => { readonly agents: number; readonly pages: number };
}

export interface WiredServices {
  readonly services: Services;
  readonly sessions: AgentSessions;
  stop(): Promise<void>;
}

function tlsProblemsOf({ tls, clock }: WireDeps): string[] {
  return tls === undefined ? [] : tlsProblems(tls(), clock.wallMs());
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
    entries: createTimelineStore(database),
    documents: createDocumentStore(database),
  };
}

async function expireEvents(database: Database, nowMs: number): Promise<void> {
  await expireCheckEvents(database, nowMs - CHECK_EVENTS_RETENTION_MS);
  await expireRuleEvents(database, nowMs - RULE_EVENTS_RETENTION_MS);
  await recordScores(database, nowMs);
  await expireMemberEvents(database, nowMs - MEMBER_EVENTS_RETENTION_MS);
  await expireNodeEvents(database, nowMs - NODE_EVENTS_RETENTION_MS);
  await expireEntries(database, nowMs - ENTRIES_RETENTION_MS);
  await expireSnapshots(database, nowMs);
  await expireProcesses(database, nowMs);
  await expireAlerts(database, nowMs);
}

interface HealthParts extends Pick<HealthServiceDeps, 'committer' | 'loop'> {
  readonly backupPart: ReturnType<typeof openBackupModule>;
  readonly samplePart: MetricsModule;
}

function createHealth(deps: WireDeps, { backupPart, samplePart, ...parts }: HealthParts) {
  return createHealthService({
    ...deps,
    ...parts,
    samples: samplePart.samples,
    dataDirectory: deps.directory,
    problems: () => [
      ...backupPart.services.backups.problems(),
      ...samplePart.services.forwarding.problems(),
      ...tlsProblemsOf(deps),
    ],
  });
}

/** Opens the pushed configuration topics: zones, alerts, packs and change restrictions. */
async function openPushedTopics(
  deps: ZoneModuleDeps &
    AgentEnforcementDeps &
    AlertingModuleDeps &
    Parameters<typeof openPacksModule>[0],
) {
  const { log } = deps;
  const zonePart = await openZoneModule({ ...deps, log: log.part('zones') });
  const alerting = await openAlertingModule({ ...deps, log: log.part('alerts') });
  const revisionPart = openPacksModule({ ...deps, log: log.part('packs') });
  const authenticators = {
    zones: zonePart.agents,
    agentAlerts: alerting.agents,
    packs: revisionPart.agents,
    enforcement: new AgentEnforcement(deps),
  };
  const services = { ...zonePart.services, ...alerting.services, ...revisionPart.services };
  return { zonePart, alerting, revisionPart, doors: authenticators, services };
}

/** Starts staleness detection and snapshot recording. */
function startNodeWatches({
  claims,
  log,
  ...shared
}: Omit<StalenessWatchDeps, 'claim'> & { readonly claims: Claims }) {
  const silence = { claim: claims.claim('silence'), log: log.part('nodes') };
  const past = { claim: claims.claim('past'), log: log.part('history') };
  return [
    startStalenessWatch({ ...shared, ...silence }),
    startSnapshotRecorder({ ...shared, ...past }),
  ] as const;
}

/** Creates and connects all services that use the database. */
export async function wireServices(deps: WireDeps): Promise<WiredServices> {
  const { database, clock, log } = deps;
  const bus = createBus();
  const stores = createStores(database);
  const { entries, collectors } = stores;
  const sharedBus = await shareBus({ bus, database, entries, log: log.part('live') });
  const claims = new Claims({ database, clock, log: log.part('jobs') });
  const expireToo = () => expireEvents(database, clock.wallMs());
  const samplePart = await openMetricsModule({
    ...deps,
    log: log.part('samples'),
    claims,
    expireToo,
  });
  const { samples, metrics } = samplePart;
  const audit = await openAuditService({ ...deps, log: log.part('audit') });
  const backupTools = { audit, claim: claims.claim('backup'), log: log.part('backups') };
  const backupPart = openBackupModule({ ...deps, ...backupTools });
  const timeline = createTimelineService({ database, entries, bus, clock });
  const shared = { database, clock, bus, audit, metrics, samples, ...stores };
  const enrolmentPart = await openEnrolmentModule({
    ...deps,
    ...shared,
    log: log.part('enrolment'),
  });
  const requestModule = openRequestModule({ ...shared, log: log.part('requests') });
  const { endpoint, requests } = requestModule;
  const { identity } = enrolmentPart;
  const pushed = await openPushedTopics({
    ...deps,
    ...shared,
    timeline,
    claims,
    identity,
    requests,
  });
  const { zonePart, alerting, revisionPart } = pushed;
  const ingestTools = { ...enrolmentPart, log: log.part('agents') };
  const ingest = openIngestModule({
    ...shared,
    ...pushed.doors,
    requests: endpoint,
    ...ingestTools,
  });
  const scopes = scopesOf(appRouter._def.procedures);
  const accountPart = openAccessModule({ ...deps, bus, audit, timeline, scopes });
  const memberTools = { claims, requests, log: log.part('membership') };
  const memberPart = openMembershipModule({ ...shared, ...memberTools });
  const ruleTools = { ...samplePart.services, bus, claims, log: log.part('rules') };
  const rulePart = openRulesModule({ ...deps, ...ruleTools });
  const { revisions, packEditor: editor } = revisionPart.services;
  const formTools = {
    database,
    revisions,
    editor,
    writeForm: createFormWriter({ database, clock, revisions }),
  };
  const monitorTools = {
    claims,
    ask: requests.ask,
    received: samplePart.services.received,
    log: log.part('monitors'),
  };
  const monitorPart = openMonitorsModule({ ...deps, ...shared, ...formTools, ...monitorTools });
  const loop = createLoopMonitor(clock);
  const watches = startNodeWatches({ ...shared, claims, log });
  loop.start();
  await claims.start();

  const health = createHealth(deps, { samplePart, committer: ingest.committer, loop, backupPart });
  await reportStart(timeline, deps.version);
  return {
    services: {
      clock,
      audit,
      ...accountPart.services,
      ...pushed.services,
      ...enrolmentPart.services,
      ...backupPart.services,
      ...monitorPart.services,
      thresholds: createThresholdService(formTools),
      customChecks: createCustomCheckService({
        ...formTools,
        previewRules: rulePart.service.preview,
      }),
      ...createMonitoringServices({ ...deps, ...shared, timeline, ask: requests.ask }),
      collectors: createCollectorService({ collectors, bus, ask: requests.ask }),
      demonstration: createDemonstrationService(),
      exec: createExecService({ ...shared, identity, log, ask: requests.ask }),
      health,
      membership: memberPart.membership,
      ...samplePart.services,
      nodes: createNodeService({
        ...shared,
        timeline,
        maintenanceAt: (nowMs) => findMaintenance(database, nowMs),
      }),
      past: createHistoryService(shared),
      queryRules: rulePart.service,
      requests,
      timeline,
    },
    sessions: ingest.sessions,
    async stop() {
      for (const part of [ingest.sessions, ingest.committer, requestModule, loop]) part.stop();
      await rulePart.stop();
      await monitorPart.stop();
      await alerting.stop();
      const ofNodes = [...watches, memberPart, zonePart, revisionPart];
      const parts = [backupPart, accountPart, ...ofNodes, samplePart, claims];
      for (const part of parts) await part.stop();
      sharedBus.stop();
      await audit.close();
    },
  };
}

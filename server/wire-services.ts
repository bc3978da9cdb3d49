import type { Clock } from '@/common/clock';
import type { TlsView } from '@/common/domain/enrolment';
import type { Log } from '@/common/log';
import { expireAlerts } from './alerts/alert-expiry';
import { type AlertingPartDeps, openAlertingPart } from './alerts/alerting-part';
import { openAuditService } from './audit/audit-service';
import { openAccountPart } from './auth/account-part';
import type { OidcConfig } from './auth/oidc';
import type { PasswordCost } from './auth/password-hash';
import { type BackupConfig, openBackupPart } from './backups/backup-part';
import { createCheckStore } from './checks/check-store';
import { createCollectorService } from './collectors/collector-service';
import { createCollectorStore } from './collectors/collector-store';
import { AgentEnforcement, type AgentEnforcementDeps } from './compliance/agent-enforcement';
import { expireRuleEvents, RULE_EVENTS_KEPT_MS } from './compliance/rule-event-store';
import { recordScores } from './compliance/score-store';
import type { Database } from './db/database';
import { createDemonstrationService } from './demonstration/demonstration-service';
import { openEnrolmentPart } from './enrolment/enrolment-part';
import type { ForwardConfig } from './forwarding/forwarding';
import type { ListenAddress } from './graphite/lines/open-line-port';
import { createHealthService, type HealthServiceDeps } from './health/health-service';
import { createLoopMonitor } from './health/loop-monitor';
import { tlsProblems } from './http/tls-problems';
import type { AgentSessions } from './ingest/agent-sessions';
import { openIngestPart } from './ingest/ingest-part';
import { Claims } from './jobs/claims';
import { createBus } from './live/bus';
import { shareBus } from './live/shared-bus';
import { expireMemberEvents, MEMBER_EVENTS_KEPT_MS } from './membership/member-event-store';
import { openMembershipPart } from './membership/membership-part';
import type { Retention } from './metrics/retention';
import { openSamplePart, type SamplePart } from './metrics/sample-part';
import { CHECK_EVENTS_KEPT_MS, expireCheckEvents } from './monitoring/check-event-store';
import { createDocumentStore } from './monitoring/document-store';
import { createMonitoringServices } from './monitoring/monitoring-services';
import { expireNodeEvents, NODE_EVENTS_KEPT_MS } from './nodes/node-event-store';
import { createNodeService } from './nodes/node-service';
import { createNodeStore } from './nodes/node-store';
import { type SilenceWatchDeps, startSilenceWatch } from './nodes/silence-watch';
import { openRevisionPart } from './packs/revision-part';
import { startPastRecorder } from './past/past-recorder';
import { createPastService } from './past/past-service';
import { expirePast } from './past/past-store';
import { openQuestionPart } from './questions/question-service';
import type { Services } from './services';
import { createTimelineService, type TimelineService } from './timeline/timeline-service';
import { createTimelineStore, ENTRIES_KEPT_MS, expireEntries } from './timeline/timeline-store';
import { scopesOf } from './tokens/token-scopes';
import { appRouter } from './trpc/app-router';
import { openZonePart, type ZonePartDeps } from './zones/zone-part';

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
  /** Where samples are sent on to; nowhere by default. */
  readonly retention?: Retention;
  /** Where lines of Graphite are taken in; nowhere by default. */
  readonly lines?: ListenAddress | undefined;
  readonly forward?: ForwardConfig | undefined;
  /** Those that channels for alerts may run; none by default. */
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

async function tellStart(timeline: TimelineService, version: string): Promise<void> {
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
  await expireCheckEvents(database, nowMs - CHECK_EVENTS_KEPT_MS);
  await expireRuleEvents(database, nowMs - RULE_EVENTS_KEPT_MS);
  await recordScores(database, nowMs);
  await expireMemberEvents(database, nowMs - MEMBER_EVENTS_KEPT_MS);
  await expireNodeEvents(database, nowMs - NODE_EVENTS_KEPT_MS);
  await expireEntries(database, nowMs - ENTRIES_KEPT_MS);
  await expirePast(database, nowMs);
  await expireAlerts(database, nowMs);
}

interface HealthParts extends Pick<HealthServiceDeps, 'committer' | 'loop'> {
  readonly backupPart: ReturnType<typeof openBackupPart>;
  readonly samplePart: SamplePart;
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

/** What agents are told, each on a way of its own: zones, alerts, packs, what not to change. */
async function openToldParts(
  deps: ZonePartDeps &
    AgentEnforcementDeps &
    AlertingPartDeps &
    Parameters<typeof openRevisionPart>[0],
) {
  const { log } = deps;
  const zonePart = await openZonePart({ ...deps, log: log.part('zones') });
  const alerting = await openAlertingPart({ ...deps, log: log.part('alerts') });
  const revisionPart = openRevisionPart({ ...deps, log: log.part('packs') });
  const doors = {
    zones: zonePart.agents,
    agentAlerts: alerting.agents,
    packs: revisionPart.agents,
    enforcement: new AgentEnforcement(deps),
  };
  const services = { ...zonePart.services, ...alerting.services, ...revisionPart.services };
  return { zonePart, alerting, revisionPart, doors, services };
}

/** Who writes down what becomes of nodes: whether they are silent, and how they were. */
function startNodeWatches({
  claims,
  log,
  ...shared
}: Omit<SilenceWatchDeps, 'claim'> & { readonly claims: Claims }) {
  const silence = { claim: claims.claim('silence'), log: log.part('nodes') };
  const past = { claim: claims.claim('past'), log: log.part('past') };
  return [
    startSilenceWatch({ ...shared, ...silence }),
    startPastRecorder({ ...shared, ...past }),
  ] as const;
}

/** Makes everything that stands on the database and hands each part what it needs. */
export async function wireServices(deps: WireDeps): Promise<WiredServices> {
  const { database, clock, log } = deps;
  const bus = createBus();
  const stores = createStores(database);
  const { entries, nodes, checks, collectors } = stores;
  const sharedBus = await shareBus({ bus, database, entries, log: log.part('live') });
  const claims = new Claims({ database, clock, log: log.part('jobs') });
  const expireToo = () => expireEvents(database, clock.wallMs());
  const samplePart = await openSamplePart({ ...deps, log: log.part('samples'), claims, expireToo });
  const { samples, metrics } = samplePart;
  const audit = await openAuditService({ ...deps, log: log.part('audit') });
  const backupTools = { audit, claim: claims.claim('backup'), log: log.part('backups') };
  const backupPart = openBackupPart({ ...deps, ...backupTools });
  const timeline = createTimelineService({ database, entries, bus, clock });
  const shared = { database, clock, bus, audit, metrics, samples, ...stores };
  const enrolmentPart = await openEnrolmentPart({ ...deps, ...shared, log: log.part('enrolment') });
  const questionPart = openQuestionPart({ ...shared, log: log.part('questions') });
  const { door, questions } = questionPart;
  const { identity } = enrolmentPart;
  const told = await openToldParts({ ...deps, ...shared, timeline, claims, identity, questions });
  const { zonePart, alerting, revisionPart } = told;
  const ingestTools = { ...enrolmentPart, log: log.part('agents') };
  const ingest = openIngestPart({ ...shared, ...told.doors, questions: door, ...ingestTools });
  const scopes = scopesOf(appRouter._def.procedures);
  const accountPart = openAccountPart({ ...deps, bus, audit, timeline, scopes });
  const memberTools = { claims, questions, log: log.part('membership') };
  const memberPart = openMembershipPart({ ...shared, ...memberTools });
  const loop = createLoopMonitor(clock);
  const watches = startNodeWatches({ ...shared, claims, log });
  loop.start();
  await claims.start();

  const health = createHealth(deps, { samplePart, committer: ingest.committer, loop, backupPart });
  await tellStart(timeline, deps.version);
  return {
    services: {
      clock,
      audit,
      ...accountPart.services,
      ...told.services,
      ...enrolmentPart.services,
      ...backupPart.services,
      ...createMonitoringServices({ ...deps, ...shared, timeline, ask: questions.ask }),
      collectors: createCollectorService({ collectors, bus, ask: questions.ask }),
      demonstration: createDemonstrationService(),
      health,
      membership: memberPart.membership,
      ...samplePart.services,
      nodes: createNodeService({ database, nodes, checks, audit, timeline, bus, clock }),
      past: createPastService(shared),
      questions,
      timeline,
    },
    sessions: ingest.sessions,
    async stop() {
      for (const part of [ingest.sessions, ingest.committer, questionPart, loop]) part.stop();
      await alerting.stop();
      const ofNodes = [...watches, memberPart, zonePart, revisionPart];
      const parts = [backupPart, accountPart, ...ofNodes, samplePart, claims];
      for (const part of parts) await part.stop();
      sharedBus.stop();
      await audit.close();
    },
  };
}

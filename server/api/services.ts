import type { InstallationFacts } from '@/common/admin/installation';
import type { Clock } from '@/common/base/clock';
import type { AccessModule } from '@/server/access/access-module';
import type { AlertingServices } from '@/server/alerting/alerting-module';
import type { DeviceService } from '@/server/devices/device-service';
import type { AgentBuildService } from '@/server/fleet/builds/agent-build-service';
import type { ExecService } from '@/server/fleet/exec/exec-service';
import type { MembershipService } from '@/server/fleet/membership/membership-service';
import type { NodeService } from '@/server/fleet/nodes/node-service';
import type { ZoneService } from '@/server/fleet/zones/zone-service';
import type { HistoryService } from '@/server/history/history-service';
import type { EnrolmentModule } from '@/server/ingest/enrolment/enrolment-module';
import type { RetirementService } from '@/server/ingest/retirement/retirement-service';
import type { QueryRuleService } from '@/server/metric-rules/rules-module';
import type { ExploreService } from '@/server/metrics/explore/explore-service';
import type { Forwarding } from '@/server/metrics/forwarding/forwarding';
import type { GraphiteService } from '@/server/metrics/graphite/graphite-service';
import type { MetricService } from '@/server/metrics/metric-service';
import type { PrometheusService } from '@/server/metrics/prometheus/prometheus-service';
import type { SampleReceiver } from '@/server/metrics/prometheus/sample-receiver';
import type { CollectorService } from '@/server/monitoring/collectors/collector-service';
import type { MonitorServices } from '@/server/monitors/monitors-module';
import type { DraftService } from '@/server/packs/drafts/draft-service';
import type { CustomCheckService } from '@/server/packs/forms/custom-check-service';
import type { HostAccessService } from '@/server/packs/forms/host-access-service';
import type { RuleFormService } from '@/server/packs/forms/rule-form-service';
import type { ServiceFormService } from '@/server/packs/forms/service-form-service';
import type { ThresholdService } from '@/server/packs/forms/threshold-service';
import type { WatchService } from '@/server/packs/forms/watch-service';
import type { PackEditor } from '@/server/packs/pack-editor';
import type { RevisionService } from '@/server/packs/revision-service';
import type { RolloutService } from '@/server/packs/rollouts/rollout-service';
import type { PackSecretService } from '@/server/packs/secrets/secret-service';
import type { PatchService } from '@/server/patching/patch-service';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { BackupService } from '@/server/platform/backups/backup-service';
import type { RequestService } from '@/server/platform/requests/request-service';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import type { ResolveNodeRefs } from '@/server/platform/trpc/node-refs';
import type { ProvisioningService } from '@/server/provisioning/provisioning-service';
import type { StatusPageServices } from '@/server/status-page/status-page-module';
import type { appRouter } from './app-router';
import type { DemonstrationService } from './demonstration/demonstration-service';
import type { HealthService } from './health/health-service';
import type { MonitoringServices } from './monitoring-services';
import type { SearchService } from './search/search-service';
import type { SummaryService } from './summary/summary-service';

/** Authentication and account services. */
type AccountServices = AccessModule['services'];

/** Enrolment services; see `openEnrolmentModule`. */
type EnrolmentServices = EnrolmentModule['services'];

/** The services available to procedures and pages. */
export interface Services
  extends AccountServices,
    AlertingServices,
    EnrolmentServices,
    MonitoringServices,
    MonitorServices,
    StatusPageServices {
  readonly clock: Clock;
  readonly agentBuilds: AgentBuildService;
  readonly audit: AuditService;
  readonly backups: BackupService;
  readonly collectors: CollectorService;
  readonly customChecks: CustomCheckService;
  readonly watches: WatchService;
  readonly ruleForms: RuleFormService;
  readonly hostAccess: HostAccessService;
  readonly serviceForms: ServiceFormService;
  readonly demonstration: DemonstrationService;
  readonly devices: DeviceService;
  readonly exec: ExecService;
  readonly explore: ExploreService;
  readonly forwarding: Forwarding;
  readonly graphite: GraphiteService;
  readonly health: HealthService;
  readonly installation: InstallationFacts;
  readonly membership: MembershipService;
  readonly metrics: MetricService;
  readonly nodes: NodeService;
  readonly past: HistoryService;
  readonly patches: PatchService;
  readonly prometheus: PrometheusService;
  readonly provisioning: ProvisioningService;
  readonly queryRules: QueryRuleService;
  readonly requests: RequestService;
  readonly received: SampleReceiver;
  readonly resolveNodeRefs: ResolveNodeRefs;
  readonly retirement: RetirementService;
  readonly revisions: RevisionService;
  readonly packDrafts: DraftService;
  readonly packEditor: PackEditor;
  readonly packSecrets: PackSecretService;
  readonly rollouts: RolloutService;
  readonly search: SearchService;
  readonly summary: SummaryService;
  readonly thresholds: ThresholdService;
  readonly timeline: TimelineService;
  readonly zones: ZoneService;
}

interface Runtime {
  readonly services: Services;
  readonly router: typeof appRouter;
}

const key = Symbol.for('opsbro.runtime');
const shared = globalThis as { [key]?: Runtime };

/** Called once, by the server, before the first page. */
export function provideRuntime(runtime: Runtime): void {
  shared[key] = runtime;
}

/**
 * The server runtime for pages. It lives on `globalThis` because Next gives pages and route
 * handlers their own module copies, while the database allows only one owner.
 * @throws {Error} outside a running server, as in `next build`
 */
export function runtime(): Runtime {
  const found = shared[key];
  if (found === undefined) throw new Error('The server was accessed before it started');
  return found;
}

import type { Clock } from '@/common/base/clock';
import type { InventoryQuery } from '@/common/fleet/inventory';
import { frozenBy } from '@/common/packs/rollout-policy';
import { createAvailabilityService } from '@/server/alerting/availability-service';
import { openComplianceModule } from '@/server/compliance/compliance-module';
import type { Database } from '@/server/db/database';
import { createGroupService } from '@/server/fleet/groups/group-service';
import { createGroupStore } from '@/server/fleet/groups/group-store';
import { createKvService } from '@/server/fleet/kv/kv-service';
import type { DocumentStore } from '@/server/fleet/nodes/document-store';
import { createDashboardService } from '@/server/metrics/dashboards/dashboard-service';
import { openCheckModule } from '@/server/monitoring/checks/check-module';
import type { CheckStore } from '@/server/monitoring/checks/check-store';
import { listInventory } from '@/server/monitoring/inventory/inventory-service';
import { createLabService } from '@/server/monitoring/lab/lab-service';
import type { ClientSamplerDeps } from '@/server/monitoring/roles/client-sampler';
import { openRoleModule } from '@/server/monitoring/roles/role-module';
import { DeployedMonitors } from '@/server/monitors/deployed-monitors';
import { listMonitorCertificates } from '@/server/monitors/monitor-certificates';
import { createConfigurationService } from '@/server/packs/configuration/configuration-service';
import { readPolicy } from '@/server/packs/rollouts/rollout-store';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Claims } from '@/server/platform/jobs/claims';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import type { Bus } from '@/server/platform/live/bus';
import type { RequestNode } from '@/server/platform/requests/request-service';
import type { TimelineService } from '@/server/platform/timeline/timeline-service';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';

export interface MonitoringServicesDeps extends Pick<ClientSamplerDeps, 'log'> {
  readonly claims: Claims;
  readonly database: Database;
  readonly checks: CheckStore;
  readonly documents: DocumentStore;
  readonly entries: TimelineStore;
  readonly timeline: TimelineService;
  readonly lifecycle: Lifecycle;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly ask: RequestNode;
  readonly audit: AuditService;
  /** The server's data directory. */
  readonly directory: string;
}

export type MonitoringServices = ReturnType<typeof createMonitoringServices>;

/** Services for reported checks, groups, roles, packs and dashboards, and for node requests. */
export function createMonitoringServices(deps: MonitoringServicesDeps) {
  const { database } = deps;
  async function isChangeRestricted(): Promise<boolean> {
    const policy = await readPolicy(database);
    return policy.needsApproval || frozenBy(policy, deps.clock.wallMs()) !== undefined;
  }
  const deployed = new DeployedMonitors(database);
  const monitorCertificates = () => listMonitorCertificates(database, deployed);
  return {
    availability: createAvailabilityService(deps),
    checks: openCheckModule(deps),
    compliance: openComplianceModule({ ...deps, isChangeRestricted }),
    configuration: createConfigurationService(deps),
    dashboards: createDashboardService(deps),
    groups: createGroupService({ ...deps, groups: createGroupStore(database) }),
    inventory: {
      list: (query: InventoryQuery) => listInventory({ database, monitorCertificates }, query),
    },
    kv: createKvService(deps),
    lab: createLabService(deps),
    roles: openRoleModule(deps),
  };
}

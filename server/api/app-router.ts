import { authRouter } from '@/server/access/auth/auth-router';
import { tokenRouter } from '@/server/access/tokens/token-router';
import { accountRouter } from '@/server/access/users/account-router';
import { userRouter } from '@/server/access/users/user-router';
import { routeRouter } from '@/server/alerting/alert-route-router';
import { alertRouter } from '@/server/alerting/alert-router';
import { alertmanagerRouter } from '@/server/alerting/alertmanager-router';
import { channelRouter } from '@/server/alerting/channels/channel-router';
import { silenceRouter } from '@/server/alerting/silences/silence-router';
import { complianceRouter } from '@/server/compliance/compliance-router';
import { hostAccessRouter } from '@/server/compliance/host-access-router';
import { deviceRouter } from '@/server/devices/device-router';
import { agentBuildRouter } from '@/server/fleet/builds/agent-build-router';
import { execRouter } from '@/server/fleet/exec/exec-router';
import { groupRouter } from '@/server/fleet/groups/group-router';
import { kvRouter } from '@/server/fleet/kv/kv-router';
import { membershipRouter } from '@/server/fleet/membership/membership-router';
import { nodeRouter } from '@/server/fleet/nodes/node-router';
import { zoneRouter } from '@/server/fleet/zones/zone-router';
import { historyRouter } from '@/server/history/history-router';
import { enrolmentRouter } from '@/server/ingest/enrolment/enrolment-router';
import { dashboardRouter } from '@/server/metrics/dashboards/dashboard-router';
import { metricRouter } from '@/server/metrics/metric-router';
import { checkRouter } from '@/server/monitoring/checks/check-router';
import { collectorRouter } from '@/server/monitoring/collectors/collector-router';
import { inventoryRouter } from '@/server/monitoring/inventory/inventory-router';
import { labRouter } from '@/server/monitoring/lab/lab-router';
import { roleRouter } from '@/server/monitoring/roles/role-router';
import { monitorRouter } from '@/server/monitors/monitor-router';
import { parentRouter } from '@/server/monitors/parents/parent-router';
import { configurationRouter } from '@/server/packs/configuration/configuration-router';
import { revisionRouter } from '@/server/packs/revision-router';
import { rolloutRouter } from '@/server/packs/rollouts/rollout-router';
import { patchRouter } from '@/server/patching/patch-router';
import { auditRouter } from '@/server/platform/audit/audit-router';
import { backupRouter } from '@/server/platform/backups/backup-router';
import { timelineRouter } from '@/server/platform/timeline/timeline-router';
import { createCallerFactory, router } from '@/server/platform/trpc/init';
import { provisioningRouter } from '@/server/provisioning/provisioning-router';
import { reportRouter } from '@/server/status-page/reports/report-router';
import { statusPageRouter } from '@/server/status-page/status-page-router';
import { demonstrationRouter, demoRouter } from './demonstration/demonstration-router';
import { healthRouter } from './health/health-router';
import { searchRouter } from './search/search-router';

/** The API for users and scripts. */
export const appRouter = router({
  account: accountRouter,
  agentBuilds: agentBuildRouter,
  alertmanager: alertmanagerRouter,
  alerts: alertRouter,
  audit: auditRouter,
  auth: authRouter,
  backups: backupRouter,
  channels: channelRouter,
  checks: checkRouter,
  collectors: collectorRouter,
  compliance: complianceRouter,
  configuration: configurationRouter,
  dashboards: dashboardRouter,
  demo: demoRouter,
  /** @deprecated Use `demo`. */
  demonstration: demonstrationRouter,
  devices: deviceRouter,
  enrolment: enrolmentRouter,
  exec: execRouter,
  groups: groupRouter,
  health: healthRouter,
  history: historyRouter,
  hostAccess: hostAccessRouter,
  inventory: inventoryRouter,
  kv: kvRouter,
  lab: labRouter,
  membership: membershipRouter,
  metrics: metricRouter,
  monitors: monitorRouter,
  nodes: nodeRouter,
  packs: revisionRouter,
  parents: parentRouter,
  /** @deprecated Use `history`. */
  past: historyRouter,
  patches: patchRouter,
  provisioning: provisioningRouter,
  reports: reportRouter,
  roles: roleRouter,
  rollouts: rolloutRouter,
  routes: routeRouter,
  search: searchRouter,
  silences: silenceRouter,
  statusPage: statusPageRouter,
  timeline: timelineRouter,
  tokens: tokenRouter,
  users: userRouter,
  zones: zoneRouter,
});

export type AppRouter = typeof appRouter;
export const createCaller = createCallerFactory(appRouter);

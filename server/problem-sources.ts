import { alertmanagerProblems } from './alerting/alertmanager-service';
import { channelProblems } from './alerting/channels/channel-problems';
import { serverOutageProblems } from './alerting/fallback/notifier-return';
import { serverFailureProblems } from './alerting/server-failure';
import { quarantineProblems } from './ingest/quarantine-problems';
import { ruleProblems } from './metric-rules/rule-alerts';
import { sampleStoreProblems } from './metrics/victoria/store-status';
import { setupProblems } from './monitoring/collectors/setup-problems';
import { monitorProblems } from './monitors/monitor-problems';
import { reachabilityProblems } from './monitors/services/reachability-problems';
import { rollbackProblems } from './packs/rollouts/rollback-problems';
import { deploymentProblems } from './packs/status/deployment-problems';
import { patchRunProblems, patchScheduleProblems } from './patching/patch-problems';
import { backupProblems } from './platform/backups/backup-watch';
import type { ProblemSource } from './platform/problem-source';

/** Everything that raises alerts, besides nodes, devices and their checks. */
export const PROBLEM_SOURCES: readonly ProblemSource[] = [
  alertmanagerProblems,
  ruleProblems,
  channelProblems,
  backupProblems,
  sampleStoreProblems,
  rollbackProblems,
  monitorProblems,
  reachabilityProblems,
  deploymentProblems,
  patchRunProblems(),
  patchScheduleProblems(),
  quarantineProblems,
  setupProblems,
  serverOutageProblems,
  serverFailureProblems,
];

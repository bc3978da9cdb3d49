import { findTargets } from '@/server/fleet/exec/target-queries';
import {
  findGeneratorNodes,
  findHold,
  findInstalledNames,
  findListAgeSeries,
  findMemberships,
  findPendingNames,
  findPendingNodes,
} from './patch-fleet-queries';
import {
  addRun,
  findHost,
  findIncompleteScheduledRuns,
  findOpenRuns,
  findRun,
  findUnfinishedHosts,
  listHosts,
  listRuns,
  lockRuns,
  saveRun,
  skipWaitingHosts,
  updateHost,
} from './patch-store';

/** Everything that patch runs read and write. The simulation implements it in memory. */
export const patchData = {
  addRun,
  findHost,
  findIncompleteScheduledRuns,
  findOpenRuns,
  findRun,
  findUnfinishedHosts,
  listHosts,
  listRuns,
  lockRuns,
  saveRun,
  skipWaitingHosts,
  updateHost,
  findGeneratorNodes,
  findHold,
  findInstalledNames,
  findListAgeSeries,
  findMemberships,
  findPendingNames,
  findPendingNodes,
  findTargets,
};

export type PatchData = typeof patchData;

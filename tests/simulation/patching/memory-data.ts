import { isInTurn, type PatchRun, type StoredHost } from '@/common/patching/patch-run';
import type { PatchData } from '@/server/patching/patch-data';
import type { CountedRun, HostOfRun } from '@/server/patching/patch-store';

type FleetData = Pick<
  PatchData,
  'findGeneratorNodes' | 'findHold' | 'findMemberships' | 'findTargets'
>;

/** The tables of patch runs, without schedules. Rows are replaced, so a read is a snapshot. */
export function memoryData(fleet: FleetData): PatchData {
  const runs = new Map<number, PatchRun>();
  let hosts: HostOfRun[] = [];
  const hostsOf = (id: number) => hosts.filter(({ runId }) => runId === id);
  const isUnfinished = ({ state }: StoredHost) =>
    isInTurn(state) || state === 'releasing' || state === 'failed';
  const counted = (run: PatchRun): CountedRun => {
    const counts: Record<string, number> = {};
    for (const { state } of hostsOf(run.id)) counts[state] = (counts[state] ?? 0) + 1;
    return { ...run, counts };
  };
  const update = (selected: readonly HostOfRun[], change: Partial<StoredHost>) => {
    hosts = hosts.map((host) => (selected.includes(host) ? { ...host, ...change } : host));
    return selected.length;
  };
  return {
    ...fleet,
    findPendingNodes: async () => [],
    findListAgeSeries: async () => [],
    findPendingNames: async () => new Map(),
    findInstalledNames: async () => [],
    findIncompleteScheduledRuns: async () => [],
    lockRuns: async () => undefined,
    async addRun(_, run, added) {
      const id = runs.size + 1;
      runs.set(id, { ...run, id, changedMs: run.createdMs });
      hosts.push(...added.map((host) => ({ ...host, runId: id })));
      return id;
    },
    saveRun: async (_, run) => void runs.set(run.id, run),
    findRun: async (_, id) => runs.get(id) && counted(runs.get(id) as PatchRun),
    listRuns: async () => [...runs.values()].map(counted),
    findOpenRuns: async () =>
      [...runs.values()].filter(
        ({ id, state }) => !['done', 'cancelled'].includes(state) || hostsOf(id).some(isUnfinished),
      ),
    listHosts: async (_, id) =>
      hostsOf(id).map((host) => ({ ...host, packageCount: host.packages.length })),
    findHost: async (_, id, nodeId) => hostsOf(id).find((host) => host.nodeId === nodeId),
    findUnfinishedHosts: async () => hosts.filter(isUnfinished),
    updateHost: async (_, { runId, nodeId }, change) =>
      void update(
        hostsOf(runId).filter((host) => host.nodeId === nodeId),
        change,
      ),
    skipWaitingHosts: async (_, id, status) =>
      update(
        hostsOf(id).filter(({ state }) => state === 'waiting'),
        { ...status, state: 'skipped' },
      ),
  };
}

import { z } from 'zod';
import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { fact } from '@/agent/collectors/shape';
import { awaitsStandby, fileSettings, type LocalCluster, localClusters } from '../local-cluster';
import { followReloads, type ReloadLog, reloadLog } from '../reload-log';

const NAME = 'postgresql_clusters';

type ClusterState = {
  name: string;
  standby: boolean;
  write_problem: string;
  reload_problem: string;
};

/** Sources: each local server's configuration files, process titles and log. It needs no login. */
export default defineCollector({
  name: NAME,
  summary: 'Local PostgreSQL servers that reject writes or have rejected a reload.',
  intervalMs: 30_000,
  shape: {
    clusters: fact<ClusterState[]>(
      'Each server with name, standby, write_problem and reload_problem. Problems are empty if there are none.',
    ),
  },
  async collect({ host, parameters, memory }) {
    const found = localClusters(host, parameters.text('socket_directory'));
    if (found.length === 0)
      return notEligible('no running server has a socket in socket_directory');
    const before = memory.get(NAME, z.record(z.string(), reloadLog)) ?? {};
    const after: Record<string, ReloadLog> = {};
    const clusters: ClusterState[] = [];
    for (const cluster of found) {
      const { port, pid, directory } = cluster;
      const log = await followReloads(host, pid, before[port]);
      after[port] = log;
      clusters.push({
        name: `postgresql:${port}`,
        standby: ['standby.signal', 'recovery.conf'].some((name) =>
          host.exists(`${directory}/${name}`),
        ),
        write_problem: writeProblem(host, cluster),
        reload_problem: log.problem,
      });
    }
    memory.set(NAME, after);
    return { kind: 'data', data: { clusters } };
  },
});

function writeProblem(host: Host, cluster: LocalCluster): string {
  const settings = fileSettings(host, cluster);
  if (/^(?:on|t|y|1)/i.test(settings.get('default_transaction_read_only') ?? ''))
    return 'default_transaction_read_only is on';
  return settings.get('synchronous_standby_names') && awaitsStandby(host, cluster)
    ? 'commits wait for a synchronous standby, and none is connected'
    : '';
}

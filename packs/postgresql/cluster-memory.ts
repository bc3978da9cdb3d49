import { posix } from 'node:path';
import { z } from 'zod';
import type { CollectorMemory } from '@/agent/collectors/collector-memory';
import { recallService, rememberService } from '@/agent/collectors/service/service-memory';
import type { ServiceContext } from '@/agent/collectors/service/service-presence';
import { fileSettings } from './local-cluster';
import { titleHistory } from './locks';
import { serverLog } from './server-log';

export const CLUSTERS = 'postgresql_clusters';

const knownCluster = serverLog.extend({
  directory: z.string().optional(),
  configFile: z.string().optional(),
  /** The oldest WAL file that waited for the archiver. */
  unarchived: z.string().optional(),
  /** It is a standby, and has had `primary_conninfo`. */
  hasStreamed: z.boolean().optional(),
  waits: titleHistory.optional(),
});
const knownClusters = z.record(z.string(), knownCluster);

export type KnownCluster = z.output<typeof knownCluster>;

/** By port. */
export function recallClusters(memory: CollectorMemory): Record<string, KnownCluster> {
  return memory.get(CLUSTERS, knownClusters) ?? {};
}

const DEBIAN_CONFIG = '/etc/postgresql';

/**
 * Forgets the configured server after pg_dropcluster, which removes its configuration and its data.
 * The loss of only one is an outage, and so is that of a data directory that holds both.
 */
export function forgetDroppedCluster({ host, parameters, memory }: ServiceContext): void {
  const port = String(parameters.whole('port'));
  const { [port]: { configFile, directory = '' } = {}, ...others } = recallClusters(memory);
  if (!configFile?.startsWith(`${DEBIAN_CONFIG}/`)) return;
  if (host.exists(configFile) || host.exists(`${directory}/PG_VERSION`)) return;
  const below = (path: string): string[] => host.list(path).map((name) => posix.join(path, name));
  const hasSuccessor = below(DEBIAN_CONFIG)
    .flatMap(below)
    .some((path) => fileSettings(host, [`${path}/postgresql.conf`]).get('port') === port);
  const service = recallService(memory, 'postgresql');
  if (hasSuccessor || service === undefined) return;
  rememberService(memory, { ...service, state: 'forgotten', hadMetrics: false });
  memory.set(CLUSTERS, others);
}

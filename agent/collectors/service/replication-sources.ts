import { z } from 'zod';
import type { CollectorMemory } from '../collector-memory';
import { fact, optional } from '../shape';

/** A primary or a cluster from which a server replicates. */
export type ReplicationSource = {
  readonly name: string;
  /** What the server does, such as `replicates from db-1:3306`. */
  readonly text: string;
  readonly is_running: boolean;
  /** These two show a later promotion. */
  readonly own_replicas?: number;
  readonly read_only?: boolean;
  /** How many sources the server has, which shows a later replacement. */
  readonly count?: number;
};

export const REPLICATION_SOURCES = optional(
  fact<ReplicationSource[]>(
    'Primaries and clusters that the server replicates from. Absent if it has never had one.',
  ),
);

/** The list stays once a server has had a source, so that its checks outlast the last one. */
export function replicationSources(
  memory: CollectorMemory,
  pack: string,
  sources: readonly ReplicationSource[],
): ReplicationSource[] | undefined {
  const key = `${pack}:has-replicated`;
  if (sources.length > 0) memory.set(key, true, { isUrgent: true });
  return memory.get(key, z.boolean()) ? [...sources] : undefined;
}

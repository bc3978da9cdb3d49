import type {
  ContainerInspect,
  ContainerStats,
  ListedContainer,
} from '@/agent/collectors/containers/engine-api';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { counter, fact, gauge, group, optional } from '@/agent/collectors/shape';
import { composeOf } from './container-labels';

const IMAGE_LENGTH_MAX = 100;

/** Metrics per container. */
export const CONTAINER = group({
  id: fact('Container ID, shortened to 12 characters.'),
  image: fact('Container image.'),
  state: fact('Such as running, restarting or exited.'),
  health: fact('Health check status: healthy, unhealthy, starting or none.'),
  engine: optional(fact('Its engine, such as Docker or Podman of alice.')),
  project: optional(fact('Compose project.')),
  service: optional(fact('Compose service.')),
  problem: optional(fact('Failure and its cause, such as: exited with code 1.')),
  running: gauge('count', 'Set to 1 if the container is running.'),
  restarts: optional(counter('count', 'Restarts triggered by the restart policy.')),
  cpu_percent: optional(gauge('percent', 'CPU usage as a percentage of one core.')),
  memory_bytes: optional(
    gauge('bytes', 'Memory usage, excluding page cache if the engine reports it.'),
  ),
  memory_used_percent: optional(
    gauge('percent', 'Memory usage as a percentage of the limit, if set.'),
  ),
  received_bytes_per_second: optional(gauge('bytes/s', 'Bytes received on all networks.')),
  sent_bytes_per_second: optional(gauge('bytes/s', 'Bytes sent on all networks.')),
});

/** The responses for one container. Those that timed out are absent. */
export interface KnownContainer {
  readonly listed: ListedContainer;
  readonly health: string;
  readonly inspect: ContainerInspect | undefined;
  readonly stats: ContainerStats | undefined;
  /** Podman's flag, for a container that has exited. */
  readonly isStoppedByUser?: boolean | undefined;
}

export function containerMetrics(
  { listed, health, inspect, stats }: KnownContainer,
  memoryTotal: number,
  rate: CollectContext['rate'],
) {
  return {
    id: listed.Id.slice(0, 12),
    image: listed.Image.slice(0, IMAGE_LENGTH_MAX),
    state: listed.State,
    health,
    running: listed.State === 'running' ? 1 : 0,
    restarts: inspect?.RestartCount,
    ...composeOf(listed.Labels),
    ...(stats === undefined ? {} : usageOf(listed.Id, stats, memoryTotal, rate)),
  };
}

function usageOf(
  id: string,
  { cpu_stats, memory_stats, networks }: ContainerStats,
  memoryTotal: number,
  rate: CollectContext['rate'],
) {
  const nanoseconds = rate(`cpu ${id}`, cpu_stats.cpu_usage.total_usage);
  const memory = memoryInUse(memory_stats);
  const { limit = 0 } = memory_stats;
  // For an unlimited container, the engine reports the host's memory.
  const isLimited = limit > 0 && limit < memoryTotal;
  return {
    cpu_percent: nanoseconds === undefined ? undefined : nanoseconds / 10_000_000,
    memory_bytes: memory,
    memory_used_percent: memory !== undefined && isLimited ? (memory / limit) * 100 : undefined,
    received_bytes_per_second: speed(`in ${id}`, networks, ({ rx_bytes }) => rx_bytes, rate),
    sent_bytes_per_second: speed(`out ${id}`, networks, ({ tx_bytes }) => tx_bytes, rate),
  };
}

/** Matches `docker stats` on cgroup v1 and v2. */
function memoryInUse({ usage, stats }: ContainerStats['memory_stats']): number | undefined {
  if (usage === undefined) return undefined;
  const cached = stats?.total_inactive_file ?? stats?.inactive_file ?? 0;
  return Math.max(0, usage - cached);
}

type Networks = NonNullable<ContainerStats['networks']>;

function speed(
  key: string,
  networks: Networks | null | undefined,
  bytesOf: (network: Networks[string]) => number,
  rate: CollectContext['rate'],
): number | undefined {
  if (networks === null || networks === undefined) return undefined;
  const bytes = Object.values(networks).reduce((sum, network) => sum + bytesOf(network), 0);
  return rate(key, bytes);
}

/** The container list reports health only in its human-readable status. */
export function healthOf({ Status }: Pick<ListedContainer, 'Status'>): string {
  const [, health] = /\((healthy|unhealthy|health: starting)\)/.exec(Status) ?? [];
  return health?.replace('health: ', '') ?? 'none';
}

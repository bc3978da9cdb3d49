import type { HostConfig, ListedContainer } from '@/agent/collectors/containers/engine-api';
import { containerName, healthOf, type KnownContainer } from './container-metrics';

/** A container that is running or restarting. */
export type ActiveContainer = {
  readonly name: string;
  /** `supervised`: it has a restart policy. `temporary`: it is expected to disappear. */
  readonly kind: 'supervised' | 'manual' | 'temporary';
  /** Absent without a health check. */
  readonly health?: string;
  /** Its name without a trailing commit or timestamp, which each deployment changes. */
  readonly family?: string;
};

/** Their orchestrators replace containers under new names. */
const MANAGED_LABELS = [
  'com.docker.swarm.task.id',
  'io.kubernetes.pod.name',
  'com.hashicorp.nomad.alloc_id',
  'com.amazonaws.ecs.task-arn',
  'com.gitlab.gitlab-runner.managed',
];

/** Oldest first, so that new containers cannot displace learned ones from a bounded list. */
export function activeContainers(
  listed: readonly ListedContainer[],
  known: readonly KnownContainer[],
): ActiveContainer[] {
  const details = new Map(known.map((each) => [each.listed, each]));
  return listed
    .filter(({ State }) => State === 'running' || State === 'restarting')
    .reverse()
    .map((each) => {
      const name = containerName(each);
      const health = details.get(each)?.health ?? healthOf(each);
      const family = name.replace(/[-_.][0-9a-f]{7,}$/, '');
      return {
        name,
        kind: kindOf(each, details.get(each)?.config),
        ...(health !== 'none' && { health }),
        ...(family !== name && { family }),
      };
    });
}

function kindOf({ Labels }: ListedContainer, config: HostConfig): ActiveContainer['kind'] {
  const isManaged = MANAGED_LABELS.some((label) => Labels?.[label] !== undefined);
  if (!config || config.AutoRemove || isManaged || Labels?.['com.docker.compose.oneoff'] === 'True')
    return 'temporary';
  return ['always', 'unless-stopped'].includes(config.RestartPolicy?.Name ?? '')
    ? 'supervised'
    : 'manual';
}

import {
  containerName,
  type HostConfig,
  type ListedContainer,
} from '@/agent/collectors/containers/engine-api';
import { isShortLived } from './container-labels';
import { healthOf, type KnownContainer } from './container-metrics';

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
        kind: kindOf(each, details.get(each)?.inspect?.HostConfig),
        ...(health !== 'none' && { health }),
        ...(family !== name && { family }),
      };
    });
}

function kindOf(listed: ListedContainer, config: HostConfig): ActiveContainer['kind'] {
  if (!config || config.AutoRemove || isShortLived(containerName(listed), listed.Labels))
    return 'temporary';
  return ['always', 'unless-stopped'].includes(config.RestartPolicy?.Name ?? '')
    ? 'supervised'
    : 'manual';
}

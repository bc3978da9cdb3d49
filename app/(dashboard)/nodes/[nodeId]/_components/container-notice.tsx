import type { ReactElement } from 'react';
import { CONTAINER_LIMITS } from '@/common/fleet/container-agent';

/** States what is unavailable on a node whose agent runs in a container. */
export function ContainerNotice(): ReactElement {
  return (
    <p className="text-small text-ink-3">
      This agent runs in a container. {CONTAINER_LIMITS} Run its commands with{' '}
      <code className="font-mono">docker compose exec agent opsbro</code>.
    </p>
  );
}

import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { createHealthService, type HealthServiceDeps } from './health-service';
import { createLoopMonitor } from './loop-monitor';

/** Measures and serves the server's own health. */
export function openHealthModule(
  deps: Omit<HealthServiceDeps, 'loop'> & { readonly lifecycle: Lifecycle },
) {
  const loop = createLoopMonitor(deps.clock);
  loop.start();
  deps.lifecycle.onStop(() => loop.stop());
  return createHealthService({ ...deps, loop });
}

import type { KnownContainer } from './container-metrics';
import type { EngineHistory } from './container-tracker';
import { hasServiceLabel } from './labelled-services';

/** Podman runs the first health check as soon as a container has started. */
const FIRST_RESULT_MS_MAX = 300_000;

/**
 * The health of the containers with a service label, by ID. Podman reports it only in an
 * inspection, so after one that failed, the previous result applies. Updates the history in place.
 */
export function trackServiceHealth(
  containers: readonly KnownContainer[],
  { records }: EngineHistory,
  wallMs: number,
): ReadonlyMap<string, string> {
  const health = new Map<string, string>();
  for (const container of containers) {
    const record = records[container.listed.Id];
    if (record === undefined || !hasServiceLabel(container.listed)) continue;
    if (container.inspect)
      record.serviceHealth = isNeverChecked(container, wallMs) ? 'none' : container.health;
    if (record.serviceHealth) health.set(container.listed.Id, record.serviceHealth);
  }
  return health;
}

/** Without systemd, or with its interval disabled, a health check leaves it starting for ever. */
function isNeverChecked({ health, inspect }: KnownContainer, wallMs: number): boolean {
  const { Health, Healthcheck, StartedAt = '' } = inspect?.State ?? {};
  const hasResult = Boolean((Health ?? Healthcheck)?.Log?.length);
  return (
    health === 'starting' && !hasResult && wallMs - Date.parse(StartedAt) > FIRST_RESULT_MS_MAX
  );
}

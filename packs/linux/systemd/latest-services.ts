import type { Host } from '@/agent/collectors/host';
import { perHost } from '../per-host';
import type { Daemon } from './daemons';

/** What `systemd_units` last read, so that other collectors need not run systemctl. */
export interface LatestServices {
  readonly daemons: readonly Daemon[];
  /** The services that are configured to start at boot. */
  readonly declared: { has(name: string): boolean };
  readonly failed: readonly string[];
}

const AGE_MS_MAX = 10 * 60_000;
const latest = perHost<{ services?: LatestServices; atMs: number }>(() => ({ atMs: 0 }));

export function shareServices(host: Host, services: LatestServices): void {
  Object.assign(latest(host), { services, atMs: host.nowMs() });
}

/** @returns `undefined` if there is no recent reading */
export function latestServices(host: Host): LatestServices | undefined {
  const { services, atMs } = latest(host);
  return host.nowMs() - atMs < AGE_MS_MAX ? services : undefined;
}

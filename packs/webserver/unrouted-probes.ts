import type { Host } from '@/agent/collectors/host';
import { MINUTE_MS } from '@/common/base/duration';
import type { StatLine } from '../haproxy/show-stat';
import { perHost } from '../linux/per-host';

/** Three nodes, every 30 seconds. HAProxy's counters cannot distinguish them from clients. */
export const PROBES_PER_MINUTE = 6;

const readings = perHost<{ atMs?: number; unrouted?: number; allowance: number }>(() => ({
  allowance: PROBES_PER_MINUTE,
}));

/**
 * A probe names no site, so a frontend without a default backend answers it with 503.
 * @returns the new 5xx responses that reached no backend, if probes can explain all of them
 */
export function unroutedProbes(host: Host, proxies: readonly StatLine[]): number {
  const errorsOf = (wanted: StatLine['kind']): number =>
    proxies.reduce(
      (sum, { kind, number }) => sum + (kind === wanted ? (number('hrsp_5xx') ?? 0) : 0),
      0,
    );
  const [last, atMs] = [readings(host), host.nowMs()];
  const unrouted = errorsOf('frontend') - errorsOf('backend');
  const earned = (PROBES_PER_MINUTE * (atMs - (last.atMs ?? atMs))) / MINUTE_MS;
  const allowance = Math.min(PROBES_PER_MINUTE, last.allowance + earned);
  // The counters were reset by a reload, or the agent has just started.
  const added =
    unrouted - (last.unrouted !== undefined && last.unrouted <= unrouted ? last.unrouted : 0);
  const probes = added > 0 && added <= Math.round(allowance) ? added : 0;
  Object.assign(last, { atMs, unrouted, allowance: allowance - probes });
  return probes;
}

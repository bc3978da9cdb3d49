import type { Host } from '@/agent/collectors/host';
import { type RequestCounts, requestRates } from './request-rates';
import type { ResponseSources } from './response-sources';
import { HAPROXY } from './servers';
import { PROBES_PER_MINUTE } from './unrouted-probes';

export type ServerTraffic = { name: string; requests_per_minute?: number; pending_reason?: string };

/** The rates of the sources that can be read and have been for a minute. */
export function currentRates(host: Host, sources: ResponseSources): Map<string, RequestCounts> {
  const current = new Map<string, RequestCounts>();
  for (const [name, rate] of requestRates(host)) {
    const source = sources[name];
    if (source === undefined || source.problem !== '') requestRates(host).delete(name);
    const counts = source?.problem === '' && rate.perMinute();
    if (counts) current.set(name, source.server === HAPROXY.name ? withoutProbes(counts) : counts);
  }
  return current;
}

function withoutProbes({ requests, successes }: RequestCounts): RequestCounts {
  return {
    requests: Math.max(0, requests - PROBES_PER_MINUTE),
    successes: Math.max(0, successes - PROBES_PER_MINUTE),
  };
}

export function successOf(counts: RequestCounts | undefined): {
  successes_per_minute?: number;
  success_percent?: number;
} {
  if (counts === undefined || counts.requests === 0) return {};
  const { requests, successes } = counts;
  return { successes_per_minute: successes, success_percent: (100 * successes) / requests };
}

/**
 * Adds up each server's sources, so that traffic may move between its sites. While one of them is
 * unreadable, a lower sum means nothing.
 */
export function serverTraffic(
  sources: ResponseSources,
  rates: ReadonlyMap<string, RequestCounts>,
): Record<string, ServerTraffic> {
  const all = Object.entries(sources);
  const trafficOf = (name: string): ServerTraffic => {
    const own = all.filter(([, { server }]) => server === name);
    const known = own.flatMap(([source]) => rates.get(source)?.requests ?? []);
    if (own.some(([, { problem }]) => problem !== ''))
      return { name, pending_reason: `a log of ${name} cannot be read` };
    if (known.length === 0)
      return { name, pending_reason: `requests to ${name} are being counted` };
    return { name, requests_per_minute: known.reduce((sum, requests) => sum + requests) };
  };
  const names = new Set(all.map(([, { server }]) => server));
  return Object.fromEntries([...names].map((name) => [name, trafficOf(name)]));
}

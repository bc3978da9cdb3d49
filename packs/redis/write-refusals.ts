import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { steadyMs } from '@/agent/collectors/steady-time';
import { fieldsOf, type Info } from './protocol/info';

const KEY = 'redis_refusals';
/** A refusal whose cause INFO does not show has ended after this long without another. */
const QUIET_MS = 5 * 60_000;
/** Clients need a moment to follow a failover. */
const LASTING_MS = 45_000;

/** The count of one error, and when its current series began and last grew. */
const errorSeries = z.object({ count: z.number(), sinceMs: z.number(), lastMs: z.number() });

type ErrorSeries = z.output<typeof errorSeries>;

const TOO_FEW_REPLICAS = 'fewer replicas are connected than min-replicas-to-write requires';

/** The errors that can occur now. The persistence, memory and replication checks report others. */
function possibleErrors(info: Info): Readonly<Record<string, string | false>> {
  const isLimited = Number(info.get('maxmemory')) > 0;
  return {
    NOREPLICAS: info.has('min_slaves_good_slaves') && TOO_FEW_REPLICAS,
    READONLY: info.get('master_link_status') === 'up' && 'clients write to a read-only replica',
    OOM:
      isLimited &&
      info.get('maxmemory_policy') !== 'noeviction' &&
      'maxmemory is reached, and no key can be evicted',
    CLUSTERDOWN: info.get('cluster_enabled') === '1' && 'the cluster is down',
  };
}

/** Why Redis rejects writes; empty if it does not. The error counters need Redis 6.2. */
export function writeProblem(
  info: Info,
  { host, memory }: Pick<CollectContext, 'host' | 'memory'>,
): string {
  const nowMs = steadyMs(host);
  const before = memory.get(KEY, z.record(z.string(), errorSeries)) ?? {};
  const after: Record<string, ErrorSeries> = {};
  const problems: string[] = [];
  if (info.get('role') === 'master' && info.get('min_slaves_good_slaves') === '0')
    problems.push(TOO_FEW_REPLICAS);
  for (const [prefix, text] of Object.entries(possibleErrors(info))) {
    if (text === false) continue;
    const count = Number(fieldsOf(info.get(`errorstat_${prefix}`) ?? '').get('count') ?? 0);
    const series = nextSeries(before[prefix], count, nowMs);
    after[prefix] = series;
    if (nowMs - series.lastMs <= QUIET_MS && series.lastMs - series.sinceMs >= LASTING_MS)
      problems.push(text);
  }
  memory.set(KEY, after);
  return problems[0] ?? '';
}

function nextSeries(last: ErrorSeries | undefined, count: number, nowMs: number): ErrorSeries {
  if (last === undefined || count < last.count) return { count, sinceMs: 0, lastMs: 0 };
  if (count === last.count) return last;
  return { count, sinceMs: nowMs - last.lastMs > QUIET_MS ? nowMs : last.sinceMs, lastMs: nowMs };
}

import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { programOutput } from '@/agent/collectors/service/program-output';

const counters = z.object({ drop: z.number(), early_drop: z.number(), insert_failed: z.number() });
type Counters = z.infer<typeof counters>;

/** Times are seconds since boot, which neither a clock step nor a restart of the agent changes. */
const savedOverflow = z.object({
  bootId: z.string(),
  counters,
  /** Rounded down to `PERIOD_SECONDS`, so that an idle host rarely writes its state. */
  readSeconds: z.number(),
  overflow: z.object({ count: z.number(), lastSeconds: z.number(), max: z.number() }).optional(),
});
type SavedOverflow = z.infer<typeof savedOverflow>;

const QUIET_SECONDS = 600;
const PERIOD_SECONDS = 600;
/** A table that has just overflowed is still this full, unless entries were evicted. */
const BUSY_SHARE = 0.5;
const CONNTRACK_PATHS = ['/usr/sbin/conntrack', '/sbin/conntrack', '/usr/bin/conntrack'];

type Context = Pick<CollectContext, 'host' | 'memory' | 'signal'>;

/**
 * The packets and connections that a full table has dropped. The count returns to zero after ten
 * minutes without a drop, or when the limit is raised.
 * @returns `undefined` if the kernel's counters are unavailable
 * @throws {Error} if conntrack is installed and fails for root
 */
export async function conntrackDrops(
  context: Context,
  tracked: number,
  max: number,
): Promise<number | undefined> {
  const { host, memory } = context;
  const nowSeconds = Number.parseFloat(host.tryText('/proc/uptime') ?? '');
  if (Number.isNaN(nowSeconds)) return undefined;
  const bootId = host.tryText('/proc/sys/kernel/random/boot_id')?.trim() ?? '';
  const saved = recentState(memory, bootId, nowSeconds);
  const readSeconds = nowSeconds - (nowSeconds % PERIOD_SECONDS);
  const isBusy = tracked >= BUSY_SHARE * max;
  const mayBeFull = isBusy || saved?.overflow !== undefined;
  const read = await readCounters(context, mayBeFull || saved?.readSeconds !== readSeconds);
  const latest = read === undefined ? saved : { counters: read, readSeconds };
  if (latest === undefined) return undefined;
  const dropped = droppedBetween(saved?.counters ?? latest.counters, latest.counters, mayBeFull);
  const overflow = nextOverflow(saved?.overflow, { dropped, nowSeconds, max, isBusy });
  memory.set('conntrack_overflow', { ...latest, bootId, overflow }, { isUrgent: dropped > 0 });
  return overflow?.count ?? 0;
}

/** After a long stop of the agent, the drops since its last reading may not be recent. */
function recentState(
  memory: Context['memory'],
  bootId: string,
  nowSeconds: number,
): SavedOverflow | undefined {
  const saved = memory.get('conntrack_overflow', savedOverflow);
  const isRecent = saved?.bootId === bootId && nowSeconds - saved.readSeconds < 3 * PERIOD_SECONDS;
  return isRecent ? saved : undefined;
}

interface Reading {
  readonly dropped: number;
  readonly nowSeconds: number;
  readonly max: number;
  readonly isBusy: boolean;
}

function nextOverflow(
  before: SavedOverflow['overflow'],
  { dropped, nowSeconds, max, isBusy }: Reading,
): SavedOverflow['overflow'] {
  // Unless the larger table is filling up too, these drops are from before the limit was raised.
  const isRepaired = before !== undefined && max > before.max;
  if (isRepaired && !(isBusy && dropped > 0)) return undefined;
  if (dropped > 0) return { count: (before?.count ?? 0) + dropped, lastSeconds: nowSeconds, max };
  return before && nowSeconds - before.lastSeconds < QUIET_SECONDS ? before : undefined;
}

async function readCounters(context: Context, mayAsk: boolean): Promise<Counters | undefined> {
  const inFile = parseConntrackStat(context.host.tryText('/proc/net/stat/nf_conntrack') ?? '');
  return inFile ?? (mayAsk ? await askConntrack(context) : undefined);
}

/**
 * Only a full table increases `early_drop`, by evicting a connection that is not yet established.
 * `drop` also counts invalid packets, and insertion races, which increase `insert_failed` too.
 */
function droppedBetween(before: Counters, after: Counters, mayBeFull: boolean): number {
  const increase = (name: keyof Counters): number => Math.max(0, after[name] - before[name]);
  const evicted = increase('early_drop');
  if (evicted === 0 && !mayBeFull) return 0;
  return evicted + Math.max(0, increase('drop') - increase('insert_failed'));
}

/** @param text a header, whose columns depend on the kernel, and a hexadecimal row for each CPU */
export function parseConntrackStat(text: string): Counters | undefined {
  const [header = [], ...rows] = text
    .trim()
    .split('\n')
    .map((line) => line.trim().split(/\s+/));
  return totals((name) => rows.map((row) => Number.parseInt(row[header.indexOf(name)] ?? '', 16)));
}

/** Kernels without CONFIG_NF_CONNTRACK_PROCFS, such as Ubuntu's, offer the counters only by netlink. */
async function askConntrack({ host, signal }: Context): Promise<Counters | undefined> {
  if (host.isContainerAgent || !CONNTRACK_PATHS.some((path) => host.exists(path))) return undefined;
  const limits = { timeoutMs: 3_000, signal, isPrivileged: true };
  const text = await programOutput(host, ['conntrack', '-S'], limits).catch((error: unknown) => {
    if (host.user.uid === 0) throw error;
    return '';
  });
  return totals((name) =>
    [...text.matchAll(new RegExp(`\\b${name}=(\\d+)`, 'g'))].map(([, count]) => Number(count)),
  );
}

function totals(byCpu: (name: keyof Counters) => number[]): Counters | undefined {
  const entries = counters.keyof().options.map((name) => {
    const counts = byCpu(name);
    return [name, counts.length > 0 ? counts.reduce((sum, count) => sum + count) : undefined];
  });
  return counters.safeParse(Object.fromEntries(entries)).data;
}

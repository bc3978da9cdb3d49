import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { HOUR_MS, MINUTE_MS } from '@/common/base/duration';
import { perHost } from '../linux/per-host';
import type { Info } from './protocol/info';
import type { Reply } from './protocol/resp';

/** Sends commands on one connection, and returns a reply for each. */
export type Send = (commands: readonly (readonly string[])[]) => Promise<readonly Reply[]>;

/** Without a length, the list could not be measured. */
export type ListLength = { name: string; length?: number };

const trackedList = z.object({ database: z.string(), key: z.string() });

type ListKey = z.output<typeof trackedList>;

interface Scan {
  dueMs: number;
  /** The databases that the current pass has yet to finish, and the position in the first. */
  databases: string[];
  cursor: string;
  lists: ListLength[] | undefined;
  /** When each tracked list was last long, by name. */
  longMs: Map<string, number>;
}

const MEMORY_KEY = 'redis:lists';
/** Slightly less than the interval of the check, which follows every sixth run. */
const INTERVAL_MS = MINUTE_MS - 5_000;
/** One step occupies the server for about a millisecond. */
const STEP_KEYS = 2_000;
const STEPS_MAX = 5;
const CANDIDATES_MAX = 500;
const KEY_LENGTH_MAX = 300;
const LISTS_MAX = 100;
const LONG_ENTRIES = 20;

const scans = perHost<Scan>(() => ({
  ...{ dueMs: Number.NEGATIVE_INFINITY, databases: [], cursor: '0' },
  ...{ lists: undefined, longMs: new Map() },
}));

class Refused extends Error {}

/**
 * The lengths of the longest lists, measured once a minute. It never fails, because the server has
 * already responded to INFO.
 * @returns `undefined` if this server's lists are not monitored
 */
export async function listLengths(
  { host, memory }: Pick<CollectContext, 'host' | 'memory'>,
  info: Info,
  send: Send,
): Promise<ListLength[] | undefined> {
  if (!isScannable(info)) return undefined;
  const [scan, nowMs] = [scans(host), host.nowMs()];
  if (nowMs < scan.dueMs) return scan.lists;
  scan.dueMs = nowMs + INTERVAL_MS;
  const tracked = memory.get(MEMORY_KEY, z.array(trackedList)) ?? [];
  try {
    if (info.get('loading') === '1') throw new Error('the server is loading its data');
    const found = await nextLists(scan, info, send);
    const candidates = new Map([...tracked, ...found].map((list) => [nameOf(list), list]));
    const longest = keepLongest(
      scan,
      await measure([...candidates.values()], send),
      tracked,
      nowMs,
    );
    memory.set(
      MEMORY_KEY,
      longest.map(({ database, key }) => ({ database, key })),
    );
    scan.lists = longest.map((list) => ({ name: nameOf(list), length: list.length }));
  } catch (error) {
    // Each refusal is logged by the server.
    if (error instanceof Refused) scan.dueMs = nowMs + HOUR_MS;
    scan.databases = scan.databases.slice(1);
    scan.cursor = '0';
    const isOff = error instanceof Refused && tracked.length === 0;
    scan.lists = isOff ? undefined : tracked.map((list) => ({ name: nameOf(list) }));
  }
  return scan.lists;
}

/** SCAN filters by type since version 6. A replica would repeat the alert of its primary. */
function isScannable(info: Info): boolean {
  const mode = info.get('redis_mode') ?? info.get('server_mode');
  const version = Number.parseInt(info.get('redis_version') ?? '', 10);
  return version >= 6 && mode === 'standalone' && info.get('role') === 'master';
}

/** Continues the pass through all databases that have keys. */
async function nextLists(scan: Scan, info: Info, send: Send): Promise<ListKey[]> {
  if (scan.databases.length === 0)
    scan.databases = [...info.keys()].flatMap((key) => /^db(\d+)$/.exec(key)?.[1] ?? []);
  const found: ListKey[] = [];
  for (let step = 0; step < STEPS_MAX && found.length < CANDIDATES_MAX; step++) {
    const [database] = scan.databases;
    if (database === undefined) break;
    const command = ['SCAN', scan.cursor, 'COUNT', `${STEP_KEYS}`, 'TYPE', 'list'];
    const reply = (await send([['SELECT', database], command])).at(-1);
    const [cursor, ...keys] = reply !== undefined && 'items' in reply ? reply.items : [];
    if (cursor === undefined) throw refusalOf(reply);
    found.push(
      ...keys.filter((key) => key.length <= KEY_LENGTH_MAX).map((key) => ({ database, key })),
    );
    scan.cursor = cursor;
    if (cursor === '0') scan.databases.shift();
  }
  return found.slice(0, CANDIDATES_MAX);
}

type Measured = ListKey & { readonly length: number };

async function measure(lists: readonly ListKey[], send: Send): Promise<Measured[]> {
  if (lists.length === 0) return [];
  const replies = await send(
    lists.flatMap(({ database, key }) => [
      ['SELECT', database],
      ['LLEN', key],
    ]),
  );
  return lists.flatMap((list, at) => {
    const reply = replies[2 * at + 1];
    if (reply !== undefined && 'text' in reply) return { ...list, length: Number(reply.text) };
    // The key now has another type.
    if (reply !== undefined && 'refusal' in reply && /^WRONGTYPE/.test(reply.refusal)) return [];
    throw refusalOf(reply);
  });
}

function refusalOf(reply: Reply | undefined): Error {
  const refusal = reply !== undefined && 'refusal' in reply ? reply.refusal : '';
  return /^(?:NOPERM|ERR unknown|ERR syntax)/.test(refusal) ? new Refused() : new Error(refusal);
}

/** A drained list stays for an hour, so that its alert ends with a recovery. */
function keepLongest(
  scan: Scan,
  lists: readonly Measured[],
  tracked: readonly ListKey[],
  nowMs: number,
): Measured[] {
  const before = new Map(tracked.map(nameOf).map((name) => [name, scan.longMs.get(name) ?? nowMs]));
  const longMsOf = (list: Measured): number =>
    list.length >= LONG_ENTRIES ? nowMs : (before.get(nameOf(list)) ?? Number.NEGATIVE_INFINITY);
  const longest = lists
    .filter((list) => nowMs - longMsOf(list) < HOUR_MS)
    .sort((a, b) => b.length - a.length)
    .slice(0, LISTS_MAX);
  scan.longMs = new Map(longest.map((list) => [nameOf(list), longMsOf(list)]));
  return longest;
}

function nameOf({ database, key }: ListKey): string {
  return database === '0' && key !== '' ? key : `${key} (db${database})`;
}

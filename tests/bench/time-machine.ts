/**
 * Cost of fleet snapshots across the history: the queries, and the pages over HTTP. The target is
 * 300 ms per page (p95).
 *
 *     npm run bench -- time-machine [nodes] [days]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@/common/base/random';
import { systemClock } from '@/common/node/system-clock';
import type { Database } from '@/server/db/database';
import { openDatabase } from '@/server/db/open-database';
import { createHistoryService } from '@/server/history/history-service';
import { QuietLog } from '../support/quiet-log';
import { startBenchServer } from './bench-server';
import { firstAccount } from './first-account';
import { seedFleet } from './seed-fleet';
import { seedPast } from './seed-past';
import { type Times, timed } from './timed';

const DAY_MS = 86_400_000;

const nodes = Number(process.argv[2] ?? 300);
const days = Number(process.argv[3] ?? 365);
const nowMs = systemClock.wallMs();
const random = seededRandom(3);

/** A different time for each request, to avoid cache hits. */
const someMoment = () => Math.round(nowMs - (0.01 + 0.98 * random.next()) * days * DAY_MS);
const someNode = () => `n${1 + Math.floor(random.next() * nodes)}`;

async function main(): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-past-'));
  const server = await startBenchServer(work);
  try {
    const cookie = await firstAccount(server);
    await server.stop();
    await measureQuestions(join(work, 'server', 'pg'));
    await server.start();
    await measurePages(server.url, cookie);
  } finally {
    await server.stop();
    rmSync(work, { recursive: true, force: true });
  }
}

async function measureQuestions(directory: string): Promise<void> {
  const log = new QuietLog();
  const limits = { statementLimitMs: 600_000 };
  const database = await openDatabase({ directory, clock: systemClock, log, ...limits });
  try {
    await seedFleet(database, { nodes, checks: 40 }, nowMs);
    const rows = await seedPast(database, days, nowMs);
    console.info(`${nodes} nodes, ${days} days: ${rows} changes, ${await sizeMb(database)} MB`);
    const past = createHistoryService({ database, clock: systemClock });
    const table: Record<string, Times> = {
      'all nodes': await timed(() => past.fleet(someMoment())),
      compliance: await timed(() => past.compliance(someMoment())),
      'a node then and now': await timed(() => {
        const nodeId = someNode();
        return past.compare({ nodeId, atMs: someMoment() }, { nodeId });
      }),
      'what changed in a day': await timed(() => {
        const fromMs = someMoment();
        return past.changes(fromMs, fromMs + DAY_MS);
      }),
      'what changed since': await timed(() => past.changes(someMoment())),
    };
    console.table(table);
  } finally {
    await database.close();
  }
}

async function sizeMb(database: Database): Promise<number> {
  const { rows } = await database.query<{ size: bigint }>(
    `SELECT pg_total_relation_size('"NodePast"') AS size`,
  );
  return Math.round(Number(rows[0]?.size ?? 0) / 1_000_000);
}

async function measurePages(url: string, cookie: string): Promise<void> {
  const open = async (path: string) => {
    const answer = await fetch(`${url}${path}`, { headers: { cookie } });
    const html = await answer.text();
    if (answer.status !== 200 || !html.includes('</html>')) throw new Error(`${path}: ${html}`);
  };
  const pages: Readonly<Record<string, () => string>> = {
    Compliance: () => `/compliance?at=${someMoment()}`,
    'node diff': () =>
      `/history?view=compare&left=${someNode()}&leftAt=${someMoment()}&right=${someNode()}`,
    'what changed in a day': () => {
      const fromMs = someMoment();
      return `/history?view=compare&from=${fromMs}&to=${fromMs + DAY_MS}`;
    },
    timeline: () => `/history?kind=rule&to=${someMoment()}`,
  };
  const table: Record<string, Times> = {};
  for (const [name, path] of Object.entries(pages)) table[name] = await timed(() => open(path()));
  console.info('pages, whole, over HTTP');
  console.table(table);
}

await main();

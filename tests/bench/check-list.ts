/**
 * Server cost of listing the checks of a large fleet: the queries, and the page over HTTP.
 *
 *     npm run bench -- check-list [nodes] [checks of each]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type CheckQuery, checkQuery } from '@/common/monitoring/check-query';
import { systemClock } from '@/common/node/system-clock';
import type { Database } from '@/server/db/database';
import { openDatabase } from '@/server/db/open-database';
import { groupChecks } from '@/server/monitoring/checks/check-count-queries';
import { findProblems, searchChecks } from '@/server/monitoring/checks/check-list-queries';
import { QuietLog } from '../support/quiet-log';
import { startBenchServer } from './bench-server';
import { firstAccount } from './first-account';
import { seedFleet } from './seed-fleet';
import { type Times, timed } from './timed';

/** At startup the server scans all checks for alerts. */
const FIRST_LOOK_MS = 15_000;

const QUERIES: Readonly<Record<string, Partial<CheckQuery>>> = {
  'problems (default)': { states: ['critical', 'warning', 'unknown', 'stale'] },
  'all, worst first': {},
  'all, by node': { sort: 'node' },
  'problems of web & !zone::z3': { states: ['critical', 'warning'], group: 'web & !zone::z3' },
  'all of a rare group': { group: 'rare' },
  'problems of a pack': { states: ['critical', 'warning'], pack: 'redis' },
  'one check': { check: 'linux.check-05' },
  'problems by text': { states: ['critical', 'warning', 'unknown', 'stale'], query: 'node-0042' },
  'all by text': { query: 'node-0042' },
  'by text of the output': { query: 'value is 77' },
};

const PAGES = [
  '/checks',
  '/checks?state=any',
  '/checks?group=web %26 !zone::z3',
  '/checks?q=node-0042',
  '/checks?view=check',
  '/checks?view=node',
  '/checks/linux.check-05',
  '/nodes/n42/checks',
  '/nodes?sort=checks&dir=desc',
];

async function main(): Promise<void> {
  const nodes = Number(process.argv[2] ?? 10_000);
  const checks = Number(process.argv[3] ?? 20);
  const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-checks-'));
  const first = await startBenchServer(work);
  try {
    const cookie = await firstAccount(first);
    await first.stop();
    await withDatabase(work, (database) => measureQueries(database, { nodes, checks }));
    const server = await startBenchServer(work);
    try {
      await measurePages(server.url, cookie);
    } finally {
      await server.stop();
    }
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

async function withDatabase(
  work: string,
  use: (database: Database) => Promise<void>,
): Promise<void> {
  const directory = join(work, 'server', 'pg');
  const log = new QuietLog();
  const database = await openDatabase({
    directory,
    clock: systemClock,
    log,
    statementLimitMs: 300_000,
  });
  try {
    await use(database);
  } finally {
    await database.close();
  }
}

async function measureQueries(
  database: Database,
  fleet: { readonly nodes: number; readonly checks: number },
): Promise<void> {
  const nowMs = systemClock.wallMs();
  await seedFleet(database, fleet, nowMs);
  const rows: Record<string, Times> = {};
  for (const [name, query] of Object.entries(QUERIES)) {
    const asked = checkQuery.parse(query);
    rows[name] = await timed(() => searchChecks(database, asked, nowMs));
  }
  const everything = checkQuery.parse({});
  for (const by of ['check', 'node', 'group', 'pack'] as const) {
    rows[`added up by ${by}`] = await timed(() => groupChecks(database, by, everything, nowMs));
  }
  rows['what is wrong, for the overview'] = await timed(() => findProblems(database, nowMs));
  console.info(`${fleet.nodes} nodes with ${fleet.checks} checks each, in the embedded database`);
  console.table(rows);
}

async function measurePages(url: string, cookie: string): Promise<void> {
  const open = async (path: string) => {
    const answer = await fetch(`${url}${path}`, { headers: { cookie } });
    const html = await answer.text();
    if (answer.status !== 200 || !html.includes('</html>')) throw new Error(`${path}: ${html}`);
  };
  const rows: Record<string, Times> = {};
  rows['/checks, in the first seconds'] = await timed(() => open('/checks'));
  await sleep(FIRST_LOOK_MS);
  for (const path of PAGES) rows[path] = await timed(() => open(path));
  console.info('pages, whole, over HTTP');
  console.table(rows);
}

await main();

import { setTimeout as sleep } from 'node:timers/promises';
import * as fc from 'fast-check';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { NodeDocument } from '@/common/protocol/node-document';
import { findCheckConditions } from '@/server/alerting/check-condition-queries';
import { createSearchStore } from '@/server/api/search/search-store';
import type { Sql } from '@/server/db/database';
import { DOCUMENTS } from '@/server/db/document-sql';
import { createDocumentStore } from '@/server/fleet/nodes/document-store';
import { deleteUnusedSets } from '@/server/fleet/nodes/shared-document-store';
import { findStamps, PRESENT } from '@/server/history/snapshot-source-queries';
import { createMonitoringWriter } from '@/server/ingest/monitoring-writer';
import { readPackDashboards } from '@/server/metrics/dashboards/pack-dashboard-queries';
import { countedDocuments } from '@/server/monitoring/document-count-queries';
import { findNodes } from '@/server/monitoring/watched-node-queries';
import { listPacks } from '@/server/packs/configuration/pack-store';
import { findPackUse } from '@/server/packs/secrets/secret-queries';
import { findHostDefinitions } from '@/server/packs/validation/host-definition-queries';
import { EMPTY_REPORT } from '../../support/empty-report';
import { QuietLog } from '../../support/quiet-log';
import '../../support/seed';
import { openTestDatabase, type TestDatabase } from '../../support/test-database';
import { onPostgres } from '../../support/test-postgres';
import {
  checkDocument,
  dashboardDocument,
  keysOf,
  packDocument,
  rulesDocument,
  standingOf,
  withKeys,
} from '../monitoring/reported';

let database: TestDatabase;
beforeAll(async () => {
  database = await openTestDatabase();
});
afterAll(() => database.close());
beforeEach(async () => {
  await database.reset();
  await database.prisma.node.createMany({
    data: ['a', 'b', 'c'].map((id, index) => {
      return { id, name: id, hostname: id, publicKey: new Uint8Array(32).fill(index) };
    }),
  });
});

interface Sent {
  readonly nodeId: string;
  readonly documents: readonly NodeDocument[];
  readonly sequence?: number;
  readonly epoch?: string;
  readonly currentEpoch?: string;
  readonly checks?: (typeof EMPTY_REPORT)['checks'];
}

function write(sql: Sql, ...reports: readonly Sent[]): Promise<void> {
  const deps = { documents: createDocumentStore(database), log: new QuietLog() };
  const arrivals = reports.map(({ documents, checks = [], ...origin }) => ({
    origin: { atMs: 10_000, epoch: 'run-1', currentEpoch: 'run-1', sequence: 1, ...origin },
    report: { ...EMPTY_REPORT, documents: [...documents], checks },
  }));
  return createMonitoringWriter(deps)(sql, arrivals);
}

const arrive = (...reports: readonly Sent[]) =>
  database.transaction((sql) => write(sql, ...reports));

async function checksOf(nodeId: string): Promise<string[]> {
  const checks = await createDocumentStore(database).list(nodeId, 'check');
  return checks.map(({ id, summary }) => `${id} ${summary}`);
}

const check = (id: string, summary = 'same') => checkDocument(id, { summary });
const COMMON = withKeys([check('linux.cpu'), check('linux.disk')]);
const SHOWN = ['linux.cpu same', 'linux.disk same'];

async function storedRows() {
  const { prisma } = database;
  return {
    sets: await prisma.documentSet.count(),
    shared: await prisma.sharedDocument.count(),
    own: await prisma.nodeDocument.count({ where: { key: { not: '*' } } }),
  };
}

/** Converts to the storage of releases without sets. */
async function unshare(): Promise<void> {
  await database.query(
    `INSERT INTO "NodeDocument" SELECT * FROM ${DOCUMENTS} doc ON CONFLICT DO NOTHING`,
  );
  await database.query('DELETE FROM "NodeDocumentSet"');
  await deleteUnusedSets(database);
}

test('equal definitions are stored once, in any order and batch', async () => {
  await arrive({ nodeId: 'a', documents: COMMON }, { nodeId: 'b', documents: COMMON });
  await arrive({ nodeId: 'c', documents: COMMON.toReversed() });
  expect(await storedRows()).toEqual({ sets: 1, shared: 2, own: 0 });
  for (const nodeId of ['a', 'b', 'c']) expect(await checksOf(nodeId)).toEqual(SHOWN);
});

test.each<[string, NodeDocument[], string[]]>([
  [
    'other content under the same keys',
    withKeys([check('linux.cpu', 'own'), check('linux.disk')]),
    ['linux.cpu own', 'linux.disk same'],
  ],
  ['one changed document', [check('linux.disk', 'own')], ['linux.cpu same', 'linux.disk own']],
  ['a shorter list', [keysOf('check', ['linux.cpu'])], ['linux.cpu same']],
  ['an empty list', [keysOf('check', [])], []],
  [
    'a list with a repeated key',
    [check('linux.cpu', 'own'), keysOf('check', ['linux.cpu', 'linux.cpu'])],
    ['linux.cpu own'],
  ],
  [
    'a document ahead of its list',
    [check('linux.cpu', 'own'), keysOf('check', ['linux.disk'])],
    ['linux.cpu own', 'linux.disk same'],
  ],
  [
    'content under the key of another check',
    withKeys([check('linux.cpu', 'own'), { ...check('linux.cpu'), key: 'linux.disk' }]),
    ['linux.cpu own', 'linux.disk same'],
  ],
  [
    'an invalid document',
    withKeys([{ ...check('linux.cpu'), json: '{' }, check('linux.disk')]),
    SHOWN,
  ],
])('a node that reports %s changes only its own checks', async (_, documents, shown) => {
  await arrive({ nodeId: 'a', documents: COMMON }, { nodeId: 'b', documents: COMMON });
  await arrive({ nodeId: 'a', documents, sequence: 2 });
  await arrive({ nodeId: 'c', documents: COMMON });
  expect(await checksOf('a')).toEqual(shown);
  expect([await checksOf('b'), await checksOf('c')]).toEqual([SHOWN, SHOWN]);
});

test('rows of an earlier release are shown, and replaced when the agent restarts', async () => {
  await arrive({ nodeId: 'a', documents: COMMON });
  await unshare();
  expect(await checksOf('a')).toEqual(SHOWN);
  await arrive({ nodeId: 'a', documents: COMMON, epoch: 'run-2', currentEpoch: 'run-2' });
  expect(await storedRows()).toEqual({ sets: 1, shared: 2, own: 0 });
  expect(await checksOf('a')).toEqual(SHOWN);
});

test('a set is deleted with its last node, and created again for the next', async () => {
  await arrive({ nodeId: 'a', documents: COMMON }, { nodeId: 'b', documents: COMMON });
  await database.prisma.node.delete({ where: { id: 'a' } });
  await deleteUnusedSets(database);
  expect(await checksOf('b')).toEqual(SHOWN);
  await database.prisma.node.delete({ where: { id: 'b' } });
  await deleteUnusedSets(database);
  expect(await storedRows()).toEqual({ sets: 0, shared: 0, own: 0 });
  await arrive({ nodeId: 'c', documents: COMMON });
  expect(await checksOf('c')).toEqual(SHOWN);
});

test('a set from a transaction that rolled back is created again', async () => {
  const failing = database.transaction(async (sql) => {
    await write(sql, { nodeId: 'a', documents: COMMON });
    throw new Error('rolled back');
  });
  await expect(failing).rejects.toThrow('rolled back');
  await arrive({ nodeId: 'a', documents: COMMON });
  expect(await checksOf('a')).toEqual(SHOWN);
});

test('fleet queries give the same results for shared documents as for own rows', async () => {
  const documents = [
    ...COMMON,
    ...withKeys([packDocument('site'), packDocument('gone')]),
    ...withKeys([dashboardDocument('site'), dashboardDocument('gone')]),
  ];
  const checks = [standingOf('linux.cpu', { state: 'critical' })];
  await arrive(...['a', 'b'].map((nodeId) => ({ nodeId, documents, checks })));
  const lists = [keysOf('pack', ['site']), keysOf('dashboard', ['site.main'])];
  await arrive(
    { nodeId: 'a', documents: [...lists, check('linux.disk', 'own')], sequence: 2 },
    { nodeId: 'b', documents: lists, sequence: 2 },
  );
  const watched = new Map((await findNodes(database, ['a'])).map((node) => [node.id, node]));
  const search = createSearchStore(database);
  const read = async () => ({
    packs: await listPacks(database),
    dashboards: await readPackDashboards(database),
    keys: await search.keys('pack', { words: ['e'], limit: 10 }),
    hits: await search.documents('check', ['linux.cpu']),
    versions: await countedDocuments(database, 'check', 'linux.disk'),
    hosts: await findHostDefinitions(database),
    use: await findPackUse(database, ['a', 'b'], ['site', 'gone']),
    history: await PRESENT.packs(database, ['a', 'b']),
    conditions: (await findCheckConditions(database, watched, [])).conditions,
  });
  const shared = await read();
  expect(shared).toMatchObject({
    packs: [{ name: 'site', nodes: 2 }],
    dashboards: { length: 1 },
    keys: ['site'],
    versions: [{ nodes: 1 }, { nodes: 1 }],
    use: { length: 2 },
    conditions: [{ summary: 'same' }],
  });
  await unshare();
  expect(await read()).toEqual(shared);
});

test('history notices when a node changes to another set of packs', async () => {
  const stampOf = async () => (await findStamps(database, '', 1))[0]?.packs;
  await arrive({ nodeId: 'a', documents: withKeys([packDocument('site')]) });
  const before = await stampOf();
  await arrive({ nodeId: 'a', documents: withKeys([packDocument('site', 'New.')]), sequence: 2 });
  expect(await stampOf()).not.toBe(before);
});

test('rules of several nodes in one batch follow their own files and lists', async () => {
  const files = withKeys([rulesDocument('site.a', ['x', 'y']), rulesDocument('site.b', ['z'])]);
  await arrive(...['a', 'b', 'c'].map((nodeId) => ({ nodeId, documents: files })));
  await arrive(
    { nodeId: 'a', documents: [rulesDocument('site.a', ['y', 'w'])], sequence: 2 },
    { nodeId: 'b', documents: [keysOf('rules', ['site.b'])], sequence: 2 },
    { nodeId: 'c', documents: [rulesDocument('site.b', [])], sequence: 2 },
  );
  const rows = await database.prisma.nodeRule.findMany();
  expect(
    rows
      .map(({ nodeId, rule }) => nodeId + rule)
      .sort()
      .join(' '),
  ).toBe('aw ay az bz cx cy');
});

type Checks = Readonly<Record<string, string>>;

/** The reports of an agent that goes through these states, restarting where marked. */
function reportsOf(steps: readonly { checks: Checks; isRestart: boolean }[]): Sent[] {
  let run = 1;
  const reports = steps.map(({ checks, isRestart }, index) => {
    const before = isRestart ? undefined : steps[index - 1]?.checks;
    run += Number(isRestart);
    const keys = Object.keys(checks).sort();
    const changed = keys.filter((key) => before?.[key] !== checks[key]);
    const isSameList = before !== undefined && String(Object.keys(before).sort()) === String(keys);
    const documents = changed.map((key) => check(key, checks[key]));
    if (!isSameList) documents.push(keysOf('check', keys));
    return { nodeId: 'a', documents, epoch: `run-${run}`, sequence: index + 1 };
  });
  return reports.map((report) => ({ ...report, currentEpoch: `run-${run}` }));
}

test('in any order of arrival, a node ends with its latest checks and never shows one twice', async () => {
  const step = fc.record({
    checks: fc.dictionary(fc.constantFrom('p.a', 'p.b', 'p.c'), fc.constantFrom('1', '2'), {
      size: 'medium',
      maxKeys: 3,
    }),
    isRestart: fc.boolean(),
    arrival: fc.nat(9),
  });
  const property = fc.property(fc.array(step, { minLength: 2, maxLength: 5 }), async (steps) => {
    await database.query('DELETE FROM "NodeDocumentSet"');
    await database.query('DELETE FROM "NodeDocument"');
    const arrivalOf = ({ sequence = 0 }: Sent) => steps[sequence - 1]?.arrival ?? 0;
    for (const report of reportsOf(steps).sort((a, b) => arrivalOf(a) - arrivalOf(b))) {
      await arrive(report);
      const ids = (await checksOf('a')).map((line) => line.split(' ')[0]);
      expect(ids).toEqual([...new Set(ids)]);
    }
    const latest = Object.entries(steps.at(-1)?.checks ?? {}).map((entry) => entry.join(' '));
    expect(await checksOf('a')).toEqual(latest.sort());
  });
  await fc.assert(property, { numRuns: 60 });
});

describe.runIf(onPostgres)('with several servers', () => {
  type Work = (sql: Sql) => Promise<void>;

  /** Commits `first` once `second` has finished or is waiting for a lock. */
  async function overlap(first: Work, second: Work): Promise<void> {
    const [written, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const holding = database.transaction(async (sql) => {
      await first(sql);
      written.resolve();
      await released.promise;
    });
    await written.promise;
    let isOver = false;
    const other = database.transaction(second).finally(() => {
      isOver = true;
    });
    const waiting = `SELECT FROM pg_stat_activity
      WHERE datname = current_database() AND wait_event_type = 'Lock'`;
    while (!isOver && (await database.query(waiting)).rows.length === 0) await sleep(5);
    released.resolve();
    await Promise.all([holding, other]);
  }

  const join: Work = (sql) => write(sql, { nodeId: 'b', documents: COMMON });

  test('two nodes create the same set at once', async () => {
    await overlap((sql) => write(sql, { nodeId: 'a', documents: COMMON }), join);
    expect([await checksOf('a'), await checksOf('b')]).toEqual([SHOWN, SHOWN]);
  });

  test.each<[string, Work, Work]>([
    ['during', deleteUnusedSets, join],
    ['just before', join, deleteUnusedSets],
  ])('a node that joins %s the deletion of its set has its checks', async (_, first, second) => {
    await arrive({ nodeId: 'a', documents: COMMON });
    await database.prisma.node.delete({ where: { id: 'a' } });
    await overlap(first, second);
    expect(await checksOf('b')).toEqual(SHOWN);
  });

  test('a change that overlaps the first report of its node replaces the shared check', async () => {
    const documents = [check('linux.cpu', 'own')];
    await overlap(join, (sql) => write(sql, { nodeId: 'b', documents, sequence: 2 }));
    expect(await checksOf('b')).toEqual(['linux.cpu own', 'linux.disk same']);
  });
});

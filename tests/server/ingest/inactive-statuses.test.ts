import * as fc from 'fast-check';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { checkQuery } from '@/common/monitoring/check-query';
import { detectorsOf } from '@/server/fleet/groups/group-detector-queries';
import { createDocumentStore } from '@/server/fleet/nodes/document-store';
import { createMonitoringWriter } from '@/server/ingest/monitoring-writer';
import { createCheckStore } from '@/server/monitoring/checks/check-store';
import { createCollectorStore } from '@/server/monitoring/collectors/collector-store';
import { findPackUse } from '@/server/packs/secrets/secret-queries';
import { EMPTY_REPORT } from '../../support/empty-report';
import { QuietLog } from '../../support/quiet-log';
import '../../support/seed';
import { openTestDatabase, type TestDatabase } from '../../support/test-database';
import {
  checkDocument,
  dashboardDocument,
  packDocument,
  rulesDocument,
  standingOf,
  withKeys,
} from '../monitoring/reported';
import { statusOf } from './test-agent';

let database: TestDatabase;
let nodes = 0;
beforeAll(async () => {
  database = await openTestDatabase();
});
afterAll(() => database.close());
beforeEach(() => database.reset());

async function addNode(): Promise<string> {
  const id = `n${++nodes}`;
  await database.prisma.node.create({
    data: { id, name: id, hostname: id, publicKey: Buffer.from(id) },
  });
  return id;
}

/** Reports 1 to 3 are of an earlier run. */
function arrive(nodeId: string, number: number, sections): Promise<void> {
  const [epoch, sequence] = number <= 3 ? ['run-1', number] : ['run-2', number - 3];
  const origin = { nodeId, atMs: 10_000, epoch, sequence, currentEpoch: 'run-2' };
  const report = { ...EMPTY_REPORT, ...sections };
  const collectors = createCollectorStore(database);
  const deps = { documents: createDocumentStore(database), log: new QuietLog() };
  return database.transaction(async (sql) => {
    await collectors.saveStatuses(sql, [{ origin, items: report.statuses }]);
    await collectors.saveFacts(sql, [{ origin, items: report.facts }]);
    await createMonitoringWriter(deps)(sql, [{ origin, report }]);
  });
}

const inapplicable = (check: string, own = {}) =>
  standingOf(check, {
    ...{ state: 'pending', applies: false, reason: 'not in the group', output: '' },
    ...{ sinceMs: 1_798_990_999_763, lastResultMs: null, durationMs: null, ...own },
  });

const detector = (pack: string, own = {}) => ({
  ...{
    id: `${pack}.main`,
    pack,
    level: 'core',
    path: 'main.yaml',
    summary: '',
    source: 'detected',
  },
  ...{ condition: 'False', groups: [pack], intervalMs: 30_000 },
  ...{ state: 'not-matched', reason: '', gives: [], sinceMs: nodes, ...own },
});
const asDocument = (one) => ({ kind: 'detector', key: one.id, json: JSON.stringify(one) });

const withUnusedPacks = (packs: readonly string[]) => ({
  checks: packs.map((pack) => inapplicable(`${pack}.up`)),
  statuses: packs.map((pack) => ({ ...statusOf(pack), state: 'not-eligible' })),
  documents: [
    ...withKeys(packs.map((pack) => checkDocument(`${pack}.up`))),
    ...withKeys(packs.map((pack) => packDocument(pack))),
    ...withKeys(packs.map((pack) => dashboardDocument(pack))),
    ...withKeys(packs.map((pack) => asDocument(detector(pack)))),
  ],
});

async function countRows(): Promise<number> {
  const { rows } = await database.query(
    `SELECT tablename FROM pg_tables WHERE schemaname = current_schema`,
  );
  const counts = rows.map(({ tablename }) => `(SELECT count(*) FROM "${tablename}")`);
  return (await database.query(`SELECT (${counts.join(' + ')})::int4 AS total`)).rows[0].total;
}

test('an unused pack adds no row per node', async () => {
  async function rowsOfSecondNode(packs: readonly string[]): Promise<number> {
    await arrive(await addNode(), 4, withUnusedPacks(packs));
    const before = await countRows();
    await arrive(await addNode(), 4, withUnusedPacks(packs));
    return (await countRows()) - before;
  }
  expect(await rowsOfSecondNode([...'abcdefghij'])).toBe(await rowsOfSecondNode(['a']));
});

test('a check that does not apply reads as it did from a row, unlike one that is not reported', async () => {
  const checks = createCheckStore(database);
  const nodeId = await addNode();
  const statuses = [inapplicable('a.up'), inapplicable('b.up', { items: [], reason: '"é"' })];
  const filters = [
    {},
    { check: 'a.up' },
    { pack: 'b' },
    { query: 'a.u' },
    { nodeId },
    { limit: 1 },
  ];
  const read = () =>
    Promise.all([
      checks.ofNode(nodeId),
      checks.find(nodeId, 'b.up'),
      checks.onNodes('a.up', [nodeId]),
      checks.groups('pack', checkQuery.parse({ all: true }), 0),
      ...filters.map((filter) => checks.page(checkQuery.parse({ ...filter, all: true }), 0)),
    ]);
  const asRows = statuses.map((one) => ({ ...one, applies: true }));
  await arrive(nodeId, 1, { ...withUnusedPacks([...'abc']), checks: asRows });
  await database.query('UPDATE "NodeCheck" SET applies = false');
  const fromRows = await read();
  expect(fromRows[0]).toHaveLength(2);

  await arrive(nodeId, 4, { checks: statuses });
  expect(await database.prisma.nodeCheck.count()).toBe(0);
  expect(await read()).toEqual(fromRows);
  expect(await checks.find(nodeId, 'c.up')).toBeUndefined();
});

/** Six reports, numbered in the order of their creation, in any order of arrival. */
const reordered = (...kinds: string[]) =>
  fc.array(fc.constantFrom(...kinds), { minLength: 6, maxLength: 6 }).chain((all) =>
    fc.shuffledSubarray(
      all.map((kind, at) => ({ kind, number: at + 1 })),
      { minLength: 2 },
    ),
  );
const newest = (reports) => reports.toSorted((one, other) => one.number - other.number).at(-1);

test("a check has its newest report's status, in any order of arrival", async () => {
  await fc.assert(
    fc.property(reordered('critical', 'pending', 'removed'), async (reports) => {
      const nodeId = await addNode();
      for (const { kind, number } of reports) {
        const status = (kind === 'pending' ? inapplicable : standingOf)('a.up', {
          state: kind,
          sinceMs: number,
        });
        const documents = withKeys([checkDocument('b.up')]);
        await arrive(nodeId, number, kind === 'removed' ? { documents } : { checks: [status] });
      }
      const { kind, number } = newest(reports);
      expect(await createCheckStore(database).ofNode(nodeId)).toMatchObject(
        kind === 'removed' ? [] : [{ state: kind, sinceMs: number }],
      );
      const { checkCounts } = await database.prisma.node.findUnique({ where: { id: nodeId } });
      expect(checkCounts[0]).toBe(kind === 'critical' ? 1 : 0);
    }),
    { numRuns: 80 },
  );
});

test('a collector has its newest status and its newest facts, in any order of arrival', async () => {
  await fc.assert(
    fc.property(reordered('error', 'not-eligible', 'facts'), async (reports) => {
      const nodeId = await addNode();
      const status = ({ kind, number }) => ({ ...statusOf('a'), state: kind, runs: number });
      for (const one of reports) {
        const facts = [{ collector: 'a', json: String(one.number) }];
        await arrive(
          nodeId,
          one.number,
          one.kind === 'facts' ? { facts } : { statuses: [status(one)] },
        );
      }
      const last = newest(reports.filter(({ kind }) => kind !== 'facts'));
      const facts = newest(reports.filter(({ kind }) => kind === 'facts'))?.number ?? null;
      expect(await createCollectorStore(database).list(nodeId)).toEqual(
        last ? [{ ...status(last), facts }] : [],
      );
    }),
    { numRuns: 80 },
  );
});

test('nodes share a detector and keep their own results, also if one reports only a change', async () => {
  const [first, second] = [await addNode(), await addNode()];
  const [absent, matched] = [detector('a'), detector('a', { state: 'matched', gives: ['a'] })];
  const documents = createDocumentStore(database);
  await arrive(first, 4, { documents: withKeys([asDocument(absent)]) });
  await arrive(second, 4, { documents: withKeys([asDocument(matched)]) });
  expect(await database.prisma.sharedDocument.count()).toBe(1);
  expect(await documents.list(first, 'detector')).toEqual([absent]);
  expect(await documents.list(second, 'detector')).toEqual([matched]);
  await arrive(first, 5, { documents: [asDocument(matched)] });
  expect(await detectorsOf(database, 'a')).toMatchObject([{ gives: 2, states: { matched: 2 } }]);
});

test('a detector is listed once, wherever the agents are installed', async () => {
  for (const path of ['/opt/a/main.yaml', '/usr/lib/a/main.yaml'])
    await arrive(await addNode(), 4, {
      documents: withKeys([asDocument(detector('a', { path }))]),
    });
  expect(await detectorsOf(database, 'a')).toMatchObject([{ states: { 'not-matched': 2 } }]);
});

test('a rule file that a starting agent withholds has not run, so its secrets are kept', async () => {
  const nodeId = await addNode();
  const hasRunRules = async () =>
    (await findPackUse(database, [nodeId], ['a', 'b'])).map((use) => use.hasRunRules);
  const [first, second] = ['a.one', 'a.two'].map((id) => rulesDocument(id, ['motd']));
  const list = { kind: 'rules', key: '*', json: '["a.one","a.two"]' };
  const packs = withKeys([packDocument('a'), packDocument('b')]);
  await arrive(nodeId, 4, { documents: [...packs, list] });
  expect(await hasRunRules()).toEqual([false, true]);
  await arrive(nodeId, 5, { documents: [first] });
  expect(await hasRunRules()).toEqual([false, true]);
  await arrive(nodeId, 6, { documents: [second] });
  expect(await hasRunRules()).toEqual([true, true]);
});

import { afterAll, beforeAll, expect, test } from 'vitest';
import { keyRanges } from '@/server/metrics/storage/key-ranges';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';

const GROUPS = 5_000;
const QUERY = `SELECT "group", hour FROM ${keyRanges('SampleGroup', 'group', 'hour')} ORDER BY 1, 2`;

interface Plan {
  readonly 'Shared Hit Blocks': number;
  readonly 'Shared Read Blocks': number;
}

let database: TestDatabase;

beforeAll(async () => {
  database = await openTestDatabase();
  for (const hour of [1, 2, 3]) await addHour(hour);
  await database.query('ANALYZE "SampleGroup"');
  await addHour(4);
});

afterAll(() => database.close());

async function addHour(hour: number): Promise<void> {
  await database.query(
    `INSERT INTO "SampleGroup" ("group", hour, data)
     SELECT id, $1, decode(repeat('ab', 200), 'hex') FROM generate_series(1, $2::int) AS id`,
    [hour, GROUPS],
  );
}

test.each([
  [[8, 7, 8], 2, 3, ['7/2', '7/3', '8/2', '8/3']],
  [[GROUPS, GROUPS + 1], 4, 1_000_000, [`${GROUPS}/4`]],
  [[7], 3, 1, []],
  [[], 1, 4, []],
])('the IDs %j from %i to %i yield %j', async (ids, first, last, keys) => {
  const { rows } = await database.query<{ group: number; hour: number }>(QUERY, [ids, first, last]);
  expect(rows.map(({ group, hour }) => `${group}/${hour}`)).toEqual(keys);
});

test('rows of an hour without planner statistics are found without scanning the hour', async () => {
  const { rows } = await database.query<{ 'QUERY PLAN': [{ Plan: Plan }] }>(
    `EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ${QUERY}`,
    [[7, 8, 9], 4, 4],
  );
  const pages = rows.map(({ 'QUERY PLAN': [{ Plan }] }) => {
    return Plan['Shared Hit Blocks'] + Plan['Shared Read Blocks'];
  });
  // The hour has 150 pages.
  expect(pages[0]).toBeLessThan(30);
});

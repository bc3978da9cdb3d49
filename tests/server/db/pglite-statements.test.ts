import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openTestDatabase, type TestDatabase } from '../../support/test-database';
import { onPostgres } from '../../support/test-postgres';

let database: TestDatabase;
beforeAll(async () => {
  database = await openTestDatabase();
});
afterAll(() => database.close());

/** Execution count of a prepared statement. */
async function runsOf(text: string): Promise<readonly unknown[]> {
  const { rows } = await database.query<{ runs: number }>(
    `SELECT (generic_plans + custom_plans)::int4 AS runs FROM pg_prepared_statements
     WHERE statement = $1`,
    [text],
  );
  return rows.map(({ runs }) => runs);
}

test.each([null, '', 'é 日本 😀 \x01', { a: [1.5, '"\\'] }])(
  'jsonb text keeps %j',
  async (value) => {
    const { rows } = await database.query('SELECT $1::jsonb AS value', [JSON.stringify(value)]);
    expect(rows).toEqual([{ value }]);
  },
);

test.each(['', '{', '"\\u0000"'])('jsonb text %j is a data exception', async (text) => {
  await expect(database.query('SELECT $1::jsonb', [text])).rejects.toMatchObject({
    code: expect.stringMatching(/^22/),
  });
});

describe.skipIf(onPostgres)('statements of the embedded database', () => {
  test('are prepared once and remain usable after an error', async () => {
    const text = 'SELECT 6 / $1::int4 AS part';
    await database.query(text, [1]);
    await database.query(text, [2]);
    expect(await runsOf(text)).toEqual([2]);
    await expect(database.query(text, [0])).rejects.toMatchObject({ code: '22012' });
    await expect(database.query(text, [])).rejects.toMatchObject({ code: '08P01' });
    await expect(database.query('SELEKT')).rejects.toMatchObject({ code: '42601' });
    expect((await database.query(text, [3])).rows).toEqual([{ part: 2 }]);
  });

  test('are replanned when they read with an array parameter', async () => {
    const text = 'SELECT cardinality($1::int4[]) AS length';
    expect((await database.query(text, [[1, 2]])).rows).toEqual([{ length: 2 }]);
    expect(await runsOf(text)).toEqual([0]);
  });

  test('are replanned when they write with a long array, but not with a short one', async () => {
    const text = 'DELETE FROM "Series" WHERE id = ANY($1::int4[])';
    await database.query(text, [new Array(10).fill(1)]);
    await database.query(text, [new Array(11).fill(1)]);
    expect(await runsOf(text)).toEqual([1]);
  });

  test('see a table as it is after a migration', async () => {
    await database.query('CREATE TEMPORARY TABLE grown AS SELECT 1 AS a');
    await database.query('SELECT * FROM grown');
    await database.query('ALTER TABLE grown ADD COLUMN b int4 DEFAULT 2');
    expect((await database.query('SELECT * FROM grown')).rows).toEqual([{ a: 1, b: 2 }]);
  });

  test('are evicted unless in use', async () => {
    for (let number = 0; number < 500; number++) {
      await database.query(`SELECT ${number}`);
      await database.query(`SELECT 'in use'`);
    }
    const { rows } = await database.query('SELECT FROM pg_prepared_statements');
    expect(rows).toHaveLength(200);
    expect(await runsOf(`SELECT 'in use'`)).toEqual([500]);
  });
});

// The real server is in tests/services/mysql-oracle.test.ts.
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { followErrorLog } from '@/packs/mysql/error-log';
import { readTables } from '@/packs/mysql/tables';
import { hostWith } from '../../support/recorded-host';

const recorded = JSON.parse(readFileSync('tests/fixtures/services/mysql-9.6-damaged.json', 'utf8'));
const lineOf = (code: string): string => recorded.log.find((line) => line.includes(code));
/** The size of the page dumps of one crash. */
const DUMPS = ` len 16384; hex ${'0'.repeat(49_000)}\n`.repeat(101);

/** Answers a statement with the rows of the first key that it contains. */
function sessionWith(answers: Record<string, unknown[]>) {
  return {
    rows: async (sql: string) =>
      Object.entries(answers).find(([key]) => sql.includes(key))?.[1] ?? [],
  };
}

async function corruptAfter(lines: string, tables = recorded.innodb_tables): Promise<string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-mysql-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const log = join(directory, 'error.log');
  writeFileSync(log, 'started\n');
  const session = sessionWith({ '@@log_error': [{ log, data: directory }], innodb_tables: tables });
  const context = { host: hostWith({ [log]: '' }) };
  const before = await followErrorLog(context, session, {});
  appendFileSync(log, `${lines}\n`);
  return Object.keys((await followErrorLog(context, session, before)).corrupt);
}

test('MySQL 9.6 lists a table or a partition without its file only with a warning', async () => {
  const session = sessionWith({ table_comment: recorded.tables, WARNINGS: recorded.warnings });
  const text = 'cannot be opened: its .ibd file is missing, damaged or discarded';
  expect((await readTables(session, 'my-shop', 50)).findings).toEqual([
    { name: 'my-shop.gone', text },
    { name: 'my-shop.part', text },
  ]);
});

test.each([
  ['MY-011906', ['my-shop.page']],
  ['MY-011899', ['my-shop.page']],
  ['MY-012153', ['my-shop.cut']],
  ['MY-012646', ['my-shop.empty_']],
  // The scan finds a missing file, and also sees its return.
  ['MY-012216', []],
  ['MY-012351', []],
])('%s before 5 MB of page dumps names %j', async (code, names) => {
  expect(await corruptAfter(`${lineOf(code)}\n${DUMPS}`)).toEqual(names);
});

test('a crash is found behind a flood of other lines', async () => {
  const flood = `${lineOf('MY-012351')}\n`.repeat(20_000);
  expect(await corruptAfter(`${flood}${lineOf('MY-011899')}`)).toEqual(['my-shop.page']);
});

test.each([
  ['is not visible', []],
  ['shares it', recorded.innodb_tables.map((table) => ({ ...table, space: 2 }))],
])('a tablespace is named by its ID if its table %s', async (_, tables) => {
  expect(await corruptAfter(lineOf('MY-011906'), tables)).toEqual(['(tablespace 2)']);
});

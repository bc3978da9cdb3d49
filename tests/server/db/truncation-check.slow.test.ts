import { cpSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { systemClock } from '@/common/node/system-clock';
import { openDatabase } from '@/server/db/open-database';
import { findTestTemplate, quietLog } from '../../support/test-database';
import { testFolder } from './transfer/transfer-rig';

test.each([
  ['a small table that lost a page', 100, 8_192],
  ['a large table that lost a page', 4_000, 8_192],
  ['a large table that lost a byte', 4_000, 1],
])('%s prevents the database from opening', async (_, count, lostBytes) => {
  using folder = testFolder();
  const directory = folder.file('db');
  cpSync(await findTestTemplate(), directory, { recursive: true });
  const options = { directory, clock: systemClock, log: quietLog };
  const database = await openDatabase(options);
  await database.query('CREATE TABLE notes (id int PRIMARY KEY, text text)');
  await database.query(`INSERT INTO notes SELECT generate_series(1, ${count}), repeat('x', 1000)`);
  await database.query('ANALYZE notes');
  const { rows } = await database.query<{ path: string }>(
    `SELECT pg_relation_filepath('notes') AS path`,
  );
  await database.close();
  const file = join(directory, rows[0]?.path ?? '');
  truncateSync(file, statSync(file).size - lostBytes);
  await expect(openDatabase(options)).rejects.toThrow(/table notes is truncated.*restore/is);
});

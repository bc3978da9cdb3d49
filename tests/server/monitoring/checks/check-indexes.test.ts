import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { MIGRATIONS_DIRECTORY } from '@/server/db/migrate';
import { orderSql } from '@/server/monitoring/checks/check-order';
import { saveStatuses } from '@/server/monitoring/checks/check-status-store';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { standingOf } from '../reported';

const EARLIER_INDEXES = `
  DROP INDEX "NodeCheck_rank_since_check_nodeId_idx", "NodeCheck_since_check_nodeId_idx";
  CREATE INDEX "NodeCheck_applies_rank_since_check_nodeId_idx"
    ON "NodeCheck"(applies, rank, since DESC, "check", "nodeId");
  CREATE INDEX "NodeCheck_applies_since_check_nodeId_idx"
    ON "NodeCheck"(applies, since DESC, "check", "nodeId");`;

let database: TestDatabase;

async function run(script: string): Promise<void> {
  for (const statement of script.split(';').slice(0, -1)) await database.query(statement);
}

function report(sequence: number, checks: Record<string, boolean>): Promise<void> {
  const origin = { nodeId: 'a', atMs: 1_000, epoch: 'run', currentEpoch: 'run', sequence };
  const statuses = Object.entries(checks).map(([id, applies]) => ({ ...standingOf(id), applies }));
  return saveStatuses(database, [{ origin, statuses }]);
}

beforeAll(async () => {
  database = await openTestDatabase();
  await database.prisma.node.create({
    data: { id: 'a', name: 'a', hostname: 'a', publicKey: new Uint8Array(32) },
  });
  await run(EARLIER_INDEXES);
  await report(1, { 'p.kept': true, 'p.unused': false, 'p.started': false, 'p.stopped': true });
  const migration = join(MIGRATIONS_DIRECTORY, '0124_applicable_checks', 'migration.sql');
  await run(readFileSync(migration, 'utf8'));
  await report(2, { 'p.started': true, 'p.stopped': false });
});
afterAll(() => database.close());

test.each([
  ['worst', 'NodeCheck_rank_since_check_nodeId_idx'],
  ['since', 'NodeCheck_since_check_nodeId_idx'],
] as const)('after an upgrade, applicable checks are listed by %s from an index', (sort, index) =>
  database.transaction(async (sql) => {
    const list = `SELECT "check" FROM "NodeCheck" c WHERE c.applies ORDER BY ${orderSql(sort)}`;
    await sql.query('SET LOCAL enable_sort = off');
    expect(JSON.stringify((await sql.query(`EXPLAIN ${list}`)).rows)).toContain(index);
    expect((await sql.query(list)).rows).toEqual([{ check: 'p.kept' }, { check: 'p.started' }]);
  }),
);

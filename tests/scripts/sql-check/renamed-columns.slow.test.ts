// Covers: server, prisma
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { EXCEPTIONS } from '@/scripts/sql-check/exceptions';
import { readStatements, type Statement, serverFiles } from '@/scripts/sql-check/read-statements';
import { Schema, type TableColumn } from '@/scripts/sql-check/schema';
import { verifyStatements } from '@/scripts/sql-check/verify-statements';

const NEW_NAME = 'renamed_column';

const files = serverFiles(process.cwd());
let schema: Schema;
let statements: readonly Statement[];

beforeAll(async () => {
  ({ statements } = readStatements(process.cwd(), files, EXCEPTIONS));
  schema = await Schema.open();
  expect(await verifyStatements(schema, statements)).toEqual([]);
});
afterAll(() => schema[Symbol.asyncDispose]());

async function whileRenamed<Result>(
  { table, name }: TableColumn,
  work: () => Promise<Result>,
): Promise<Result> {
  await schema.change(`ALTER TABLE ${table} RENAME "${name}" TO ${NEW_NAME}`);
  try {
    return await work();
  } finally {
    await schema.change(`ALTER TABLE ${table} RENAME ${NEW_NAME} TO "${name}"`);
  }
}

async function rejectedOf(some: readonly Statement[]): Promise<Set<Statement>> {
  return new Set((await verifyStatements(schema, some)).map(({ statement }) => statement));
}

/** Each occurrence in the source, with the rest of its line up to an interpolation or a quote. */
function search(word: string): { place: string; excerpt: string }[] {
  const pattern = new RegExp(`[^\`'{}\\\\]*${word}[^\`'$\\\\]*`, 'g');
  return files.flatMap((file) =>
    readFileSync(file, 'utf8')
      .split('\n')
      .map((line, index) => ({ line, place: `${file}:${index + 1}` }))
      .filter(({ line }) => !/^\s*(\/\/|\/?\*)/.test(line))
      .flatMap(({ line, place }) =>
        (line.match(pattern) ?? []).map((excerpt) => ({ place, excerpt })),
      ),
  );
}

// Each of these names belongs to one table.
test.each([
  { table: '"Node"', name: 'lastReportAt' },
  { table: '"Node"', name: 'memberOf' },
  { table: '"AlertIncident"', name: 'isSettled' },
  { table: '"NodeCheck"', name: 'softState' },
  { table: '"Series"', name: 'liveDay' },
])('renaming $name rejects every use that a text search finds', async (column) => {
  const quoted = `"${column.name}"`;
  const rejected = await whileRenamed(column, () => rejectedOf(statements));
  const texts = [...rejected].map(({ text }) => text);
  const uses = search(quoted);
  expect(uses.length).toBeGreaterThan(3);
  expect(uses.filter(({ excerpt }) => !texts.some((text) => text.includes(excerpt)))).toEqual([]);
  const accepted = statements.filter((one) => one.text.includes(quoted) && !rejected.has(one));
  expect(accepted.map(({ place }) => place)).toEqual([]);
});

const SIGNATURE = `SELECT coalesce(string_agg(format_type(type, NULL), ', ' ORDER BY place), '') AS types
  FROM unnest($1::oid[]) WITH ORDINALITY AS given (type, place)`;

const DEPENDENCIES = `SELECT DISTINCT attrelid::regclass::text AS table, attname::text AS name
  FROM pg_depend JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid AND attnum > 0
  WHERE classid = 'pg_proc'::regclass AND objid = 'probe'::regproc::oid`;

/** The columns that PostgreSQL records as dependencies of a function with this body. */
async function columnsUsedBy({ text }: Statement): Promise<TableColumn[]> {
  const { pglite } = schema;
  const types = (await pglite.describeQuery(text)).queryParams.map((one) => one.dataTypeID);
  const [signature] = (await pglite.query<{ types: string }>(SIGNATURE, [types])).rows;
  await pglite.exec(
    `CREATE FUNCTION probe(${signature?.types}) RETURNS void BEGIN ATOMIC ${text}; END`,
  );
  const { rows } = await pglite.query<TableColumn>(DEPENDENCIES);
  await pglite.exec('DROP FUNCTION probe');
  return rows;
}

async function planOf({ text }: Statement, name: string): Promise<string> {
  const [plan] = await schema.pglite.exec(`EXPLAIN (GENERIC_PLAN, VERBOSE, COSTS OFF) ${text}`);
  const lines = plan?.rows.map((row) => row['QUERY PLAN']) ?? [];
  return lines.join('\n').replaceAll('"', '').replaceAll(NEW_NAME, name);
}

/** The statements that the rename leaves accepted, although they now do something else. */
async function missedBy(column: TableColumn, users: readonly Statement[]): Promise<string[]> {
  const plans = await whileRenamed(column, async () => {
    const accepted = new Map<Statement, string>();
    for (const statement of new Set(users).difference(await rejectedOf(users)))
      accepted.set(statement, await planOf(statement, column.name));
    return accepted;
  });
  const missed: string[] = [];
  for (const [statement, plan] of plans)
    if (column.name in statement.row && !statement.text.includes(column.name))
      missed.push(`${statement.place} reads ${column.table}.${column.name}`);
    else if (plan !== (await planOf(statement, column.name)))
      missed.push(`${statement.place} uses ${column.table}.${column.name}`);
  return missed;
}

test('after renaming any column, each statement that uses it is rejected or keeps its plan', async () => {
  const uses: (TableColumn & { statement: Statement })[] = [];
  for (const statement of statements) {
    if (!/^[\s(]*(SELECT|INSERT|UPDATE|DELETE|WITH)\b/.test(statement.text)) continue;
    // PostgreSQL also counts the unused columns of a `*`.
    const isNamed = ({ name }: TableColumn) =>
      name in statement.row || new RegExp(`\\b${name}\\b`).test(statement.text);
    const columns = (await columnsUsedBy(statement)).filter(isNamed);
    uses.push(...columns.map((column) => ({ ...column, statement })));
  }
  const byColumn = Map.groupBy(uses, ({ table, name }) => `${table}.${name}`);
  expect(byColumn.size).toBeGreaterThan(300);
  const missed: string[] = [];
  for (const users of byColumn.values())
    missed.push(
      ...(await missedBy(
        users[0],
        users.map(({ statement }) => statement),
      )),
    );
  // To fix one, qualify the column with its table's alias.
  expect([...new Set(missed)]).toEqual([]);
});

import { messages, type PGlite, types } from '@electric-sql/pglite';
import type { ValueKind } from './expectations';
import type { Problem, Statement } from './read-statements';
import type { Schema, TableColumn } from './schema';

export interface Rejection extends Problem {
  readonly statement: Statement;
}

interface Column {
  readonly name: string;
  readonly dataTypeID: number;
}

/** How `server/db/values.ts` returns each scalar type. */
const KINDS: Readonly<Record<number, ValueKind>> = {
  [types.BOOL]: 'boolean',
  [types.INT2]: 'number',
  [types.INT4]: 'number',
  [types.FLOAT4]: 'number',
  [types.FLOAT8]: 'number',
  [types.INT8]: 'bigint',
  [types.NUMERIC]: 'string',
  [types.TEXT]: 'string',
  [types.TIMESTAMPTZ]: 'Date',
};

/** PostgreSQL ignores a key that names no column, and leaves that column null. */
const POPULATED = /_populate_record(?:set)?\(\s*NULL::("\w+"),\s*(?:\$(\d+))?/gi;

/** Has PostgreSQL parse and describe each statement, without running it. */
export async function verifyStatements(
  schema: Schema,
  statements: readonly Statement[],
): Promise<Rejection[]> {
  const rejections = await reject(statements, (one) => faultsOf(schema.pglite, one));
  const rejected = new Set(rejections.map(({ statement }) => statement));
  const accepted = statements.filter((statement) => !rejected.has(statement));
  for (const column of schema.formerColumns())
    rejections.push(...(await staleUses(schema.pglite, column, accepted)));
  return rejections;
}

/**
 * In a subquery, an old name can stay valid by referring to a column of the outer query. Restoring
 * the column with a type that cannot be compared or sorted makes such a use fail.
 */
async function staleUses(
  pglite: PGlite,
  { table, name }: TableColumn,
  statements: readonly Statement[],
): Promise<Rejection[]> {
  const suspects = statements.filter(({ text }) => text.includes(table) && text.includes(name));
  if (suspects.length === 0) return [];
  await pglite.exec(`ALTER TABLE ${table} ADD "${name}" xml`);
  const found = await reject(suspects, ({ text }) => pglite.describeQuery(text).then(() => []));
  await pglite.exec(`ALTER TABLE ${table} DROP "${name}"`);
  const advice = `${table} no longer has "${name}". Use the new name, or qualify the column of another table.`;
  return found.map((one) => ({ ...one, message: `${advice} ${one.message}` }));
}

async function reject(
  statements: readonly Statement[],
  check: (statement: Statement) => Promise<readonly string[]>,
): Promise<Rejection[]> {
  const rejections: Rejection[] = [];
  for (const statement of statements) {
    const faults = await check(statement).catch((error: unknown) => {
      if (!(error instanceof messages.DatabaseError)) throw error;
      return [explain(error, statement.text)];
    });
    rejections.push(...faults.map((message) => ({ place: statement.place, message, statement })));
  }
  return rejections;
}

async function faultsOf(pglite: PGlite, statement: Statement): Promise<string[]> {
  const { text, valueCount } = statement;
  const { queryParams, resultFields } = await pglite.describeQuery(text);
  const faults = [
    ...rowFaults(statement, resultFields),
    ...(await recordFaults(pglite, statement)),
  ];
  if (valueCount !== undefined && valueCount !== queryParams.length)
    faults.push(
      `The statement has ${queryParams.length} parameters, but gets ${valueCount} values.`,
    );
  return faults;
}

function rowFaults({ row, optional }: Statement, columns: readonly Column[]): string[] {
  // A column without a property may be the new name of an optional one.
  const mayOmit = columns.every(({ name }) => name in row) ? optional : [];
  return Object.entries(row).flatMap(([name, kinds]) => {
    const column = columns.findLast((one) => one.name === name);
    if (column === undefined && mayOmit.includes(name)) return [];
    if (column === undefined)
      return `The row type has "${name}", but the result has no such column.`;
    const kind = KINDS[column.dataTypeID];
    if (kind === undefined || kinds.includes(kind) || kinds.includes('any')) return [];
    return `The column "${name}" returns a ${kind}, but the row type has ${[...new Set(kinds)].join(' | ')}.`;
  });
}

async function recordFaults(pglite: PGlite, { text, jsonKeys }: Statement): Promise<string[]> {
  const faults: string[] = [];
  for (const [, table, parameter] of text.matchAll(POPULATED)) {
    const keys = jsonKeys[Number(parameter) - 1];
    if (keys === undefined)
      faults.push(`The keys for ${table} are unknown. Pass JSON.stringify(rows) with typed rows.`);
    const { resultFields } = await pglite.describeQuery(`SELECT * FROM ${table}`);
    for (const key of new Set(keys).difference(new Set(resultFields.map(({ name }) => name))))
      faults.push(`The JSON rows have "${key}", but ${table} has no such column.`);
  }
  return faults;
}

function explain({ message, position }: messages.DatabaseError, text: string): string {
  if (position === undefined) return `PostgreSQL: ${message}`;
  const offset = Number(position) - 1;
  const near = text.slice(Math.max(0, offset - 30), offset + 40).replaceAll(/\s+/g, ' ');
  return `PostgreSQL: ${message}, in: ${near.trim()}`;
}

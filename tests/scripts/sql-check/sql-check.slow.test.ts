// Covers: tests/fixtures/sql-check
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { type Problem, readStatements } from '@/scripts/sql-check/read-statements';
import { Schema } from '@/scripts/sql-check/schema';
import { verifyStatements } from '@/scripts/sql-check/verify-statements';

const DERIVABLE = 'tests/fixtures/sql-check/derivable.ts';
const FAULTY = 'tests/fixtures/sql-check/faulty.ts';

const derivable = readStatements(process.cwd(), [DERIVABLE], {});
const faulty = readStatements(process.cwd(), [FAULTY], {});

let schema: Schema;
beforeAll(async () => {
  schema = await Schema.open();
});
afterAll(() => schema[Symbol.asyncDispose]());

/** Each message with its line number. */
function linesOf(problems: readonly Problem[]): string[] {
  return problems.map(({ place, message }) => `${place.split(':')[1]}: ${message}`);
}

test('every branch and every caller yields a statement', async () => {
  expect(derivable.problems).toEqual([]);
  const texts = derivable.statements.map(({ text }) => text);
  for (const part of ['TRUE ORDER', 'AND zone = $1', 'BY lower(name)', 'BY "lastReportAt"'])
    expect(texts).toContainEqual(expect.stringContaining(part));
  expect(derivable.statements.filter(({ callers }) => callers.length > 0)).toMatchObject([
    { place: `${DERIVABLE}:16`, callers: [`${DERIVABLE}:19`], text: 'SELECT * FROM "Node"' },
    { place: `${DERIVABLE}:16`, callers: [`${DERIVABLE}:20`], text: 'SELECT * FROM "Zone"' },
  ]);
  expect(await verifyStatements(schema, derivable.statements)).toEqual([]);
});

test.each([
  ['in one branch', 'Node', 'zone', '9: PostgreSQL: column "zone" does not exist'],
  ['behind a *', 'Zone', 'note', '16: The row type has "note", but'],
  ['that is optional behind a *', 'Node', 'kernel', '16: The row type has "kernel", but'],
  [
    'that an outer query also has',
    'CheckEvent',
    'nodeId',
    '23: "CheckEvent" no longer has "nodeId"',
  ],
  ['that is a JSON key', 'AlertExternal', 'link', '28: The JSON rows have "link", but'],
])('a renamed column %s is reported', async (_, table, name, message) => {
  await schema.change(`ALTER TABLE "${table}" RENAME "${name}" TO renamed`);
  onTestFinished(() => schema.change(`ALTER TABLE "${table}" RENAME renamed TO "${name}"`));
  expect(linesOf(await verifyStatements(schema, derivable.statements))).toEqual([
    expect.stringContaining(message),
  ]);
});

test('SQL that cannot be derived or is never reached fails the check', () => {
  expect(linesOf(faulty.problems)).toEqual([
    expect.stringContaining('3: Cannot derive the statement, because of `name`'),
    expect.stringContaining('4: This SQL cannot be checked'),
    expect.stringContaining('5: This SQL cannot be checked'),
    expect.stringContaining('16: Cannot derive the statement, because of `while'),
    expect.stringContaining('6: This SQL is part of no checked statement'),
    expect.stringContaining('9: No checked statement takes this branch'),
  ]);
});

test('a statement must agree with the schema, its row type and its values', async () => {
  expect(linesOf(await verifyStatements(schema, faulty.statements))).toEqual([
    expect.stringContaining('20: PostgreSQL: column "missing" does not exist'),
    '21: The column "count" returns a bigint, but the row type has number.',
    '22: The statement has 2 parameters, but gets 1 values.',
    expect.stringContaining('24: The keys for "Zone" are unknown'),
  ]);
});

test('an exception covers only underivable calls, and fails when it is unused', () => {
  const exceptions = { [DERIVABLE]: 'Unused.', [FAULTY]: 'Used.' };
  const { statements, problems } = readStatements(process.cwd(), [DERIVABLE, FAULTY], exceptions);
  expect(statements).toEqual([...derivable.statements, ...faulty.statements]);
  expect(problems.map(({ place }) => place)).toEqual([DERIVABLE, `${FAULTY}:6`, `${FAULTY}:9`]);
});

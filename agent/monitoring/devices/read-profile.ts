import { clipped } from '@/common/base/text';
import { ExpressionError } from '@/common/expression/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import { fromJson } from '@/common/expression/json';
import type { Program } from '@/common/expression/program';
import { type RootScope, treeScope } from '@/common/expression/scope';
import { isTrue, Missing, type Value, WholeFloat } from '@/common/expression/values';
import { ITEM_LIMITS } from '@/common/monitoring/check';
import { POLL_LIMITS, type ProfileReading } from '@/common/monitoring/devices/device-reading';
import { contextOfCheck, resolveCheck } from '@/common/monitoring/evaluate-check';
import type { CompiledProfile } from './compiled-profile';
import { deviceText, withUniqueNames } from './device-text';
import { SnmpError } from './snmp-error';
import type { SnmpReader, SnmpValue } from './snmp-session';
import { walkTable } from './walk-table';

/** Builds a context from `item` and `variables`. */
export type ProfileContext = (roots: Readonly<Record<string, RootScope>>) => EvaluationContext;

type Row = Readonly<Record<string, number | string>> & { readonly index: string };

/**
 * @returns undefined if the device has no rows for the profile
 * @throws {SnmpError}
 */
export async function readProfile(
  reader: SnmpReader,
  profile: CompiledProfile,
  contextOf: ProfileContext,
): Promise<ProfileReading | undefined> {
  const rows = await readRows(reader, profile.columns);
  if (rows.length === 0) return undefined;
  const items = [];
  for (const row of rows) {
    const item = await evaluateRow(profile, row, contextOf);
    if (item !== undefined) items.push(item);
  }
  if (items.length > POLL_LIMITS.rows)
    throw new SnmpError(`Found more than ${POLL_LIMITS.rows} rows. Narrow them with skip_if.`);
  const { id, file, definition } = profile.check;
  return {
    id,
    level: file.level,
    path: file.path,
    summary: definition.summary,
    attempts: definition.attempts,
    metrics: profile.metrics.map(({ value: _value, ...metric }) => metric),
    items: withUniqueNames(items).map(({ index: _index, ...item }) => item),
  };
}

/** An OID without objects below it is read as a single value, which every row shares. */
async function readRows(reader: SnmpReader, columns: CompiledProfile['columns']): Promise<Row[]> {
  const table = await walkTable(reader, columns);
  const names = Object.keys(columns);
  const empty = names.filter((name) => table[name]?.size === 0);
  const found =
    empty.length === 0 ? [] : await reader.get(empty.map((name) => columns[name] ?? ''));
  const singles = new Map<string, SnmpValue>(
    empty.map((name, at) => [name, found[at]?.value ?? null]),
  );
  const [first = ''] = names;
  const indexes = (singles.get(first) ?? null) === null ? [...(table[first]?.keys() ?? [])] : ['0'];
  return indexes.map((index) => {
    const values = names.map((name) => [
      name,
      table[name]?.get(index) ?? singles.get(name) ?? null,
    ]);
    return { ...Object.fromEntries(values.filter(([, value]) => value !== null)), index };
  });
}

async function evaluateRow(profile: CompiledProfile, row: Row, contextOf: ProfileContext) {
  const { check, hasConditions, metrics } = profile;
  const item = treeScope(fromJson(row));
  const surroundings = (variables: RootScope) => contextOf({ item, variables });
  const around = await contextOfCheck(check, surroundings);
  const isSkipped = evaluated(check.items?.skipIf ?? null, around);
  if (!(isSkipped instanceof Missing) && isTrue(isSkipped)) return undefined;
  const name = evaluated(profile.name, around);
  const result = hasConditions ? await resolveCheck(check, surroundings) : null;
  const unnamed = row.index === '0' ? check.file.name : '';
  return {
    index: row.index,
    name: deviceText(typeof name === 'string' || typeof name === 'number' ? name : unnamed),
    values: metrics.map(({ value }) => numberOf(evaluated(value, around))),
    result: result && { ...result, output: clipped(result.output, ITEM_LIMITS.outputLength) },
  };
}

function evaluated(program: Program | null, around: EvaluationContext): Value {
  try {
    return program?.evaluate(around) ?? null;
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    return new Missing(error.sentence);
  }
}

/** Some devices report numbers as text. */
function numberOf(value: Value): number | null {
  const plain = value instanceof WholeFloat ? value.number : value;
  const isNumeric =
    ['number', 'bigint', 'boolean', 'string'].includes(typeof plain) && plain !== '';
  return isNumeric && Number.isFinite(Number(plain)) ? Number(plain) : null;
}

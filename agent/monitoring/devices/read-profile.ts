import { clipped } from '@/common/base/text';
import { ExpressionError } from '@/common/expression/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import { fromJson } from '@/common/expression/json';
import type { Program } from '@/common/expression/program';
import { type RootScope, treeScope } from '@/common/expression/scope';
import { isTrue, Missing, type Value, WholeFloat } from '@/common/expression/values';
import { ITEM_LIMITS } from '@/common/monitoring/check';
import {
  POLL_LIMITS,
  type ProfileReading,
  type ReadFailure,
} from '@/common/monitoring/devices/device-reading';
import { contextOfCheck, resolveCheck } from '@/common/monitoring/evaluate-check';
import { type CheckVariant, isEnabled, withVariant } from '../checks/check-variants';
import { checkExpressions } from '../checks/compiled-check';
import type { CompiledProfile } from './compiled-profile';
import type { DeviceObjects } from './device-objects';
import { deviceText, withUniqueNames } from './device-text';
import { allOids, firstOid, type Row, readRows } from './profile-rows';

export interface ProfileContext {
  /** Builds a context from `item` and `variables`. */
  contextOf(roots: Readonly<Record<string, RootScope>>): EvaluationContext;
  /** The device's overrides for an item, or for none if the name is empty. */
  variantOf(item: string): CheckVariant;
}

export interface ProfileResult {
  /** Undefined if the device has no rows for the profile. */
  readonly reading: ProfileReading | undefined;
  readonly failure: ReadFailure | undefined;
}

/** The limits of a check's descriptor. */
const [EXPRESSIONS_MAX, KEY_LENGTH, EXPRESSION_LENGTH] = [63, 80, 2_000];

/** Its first column must be loaded. */
export async function readProfile(
  objects: DeviceObjects,
  profile: CompiledProfile,
  context: ProfileContext,
): Promise<ProfileResult> {
  const rows = await readRows(objects, profile, (program, row) =>
    evaluated(program, context.contextOf({ item: treeScope(fromJson(row)) })),
  );
  const items = [];
  for (const row of rows) {
    const item = await evaluateRow(profile, row, context);
    if (item !== undefined) items.push(item);
  }
  const error =
    items.length > POLL_LIMITS.rows
      ? `Found more than ${POLL_LIMITS.rows} rows. Narrow them with skip_if.`
      : objects.errorOf(rows.length === 0 ? [firstOid(profile)] : allOids(profile))?.message;
  const definition = definitionOf(profile);
  const reading = {
    ...definition,
    attempts: profile.check.definition.attempts,
    isCheck: profile.hasConditions,
    metrics: profile.metrics.map(({ value: _value, ...metric }) => metric),
    items: withUniqueNames(items.slice(0, POLL_LIMITS.rows)).map(
      ({ index: _index, ...item }) => item,
    ),
  };
  return {
    reading: rows.length === 0 ? undefined : reading,
    failure:
      error === undefined || !isEnabled(context.variantOf(''))
        ? undefined
        : { ...definition, error: clipped(error, ITEM_LIMITS.outputLength) },
  };
}

function definitionOf({ check }: CompiledProfile): Omit<ReadFailure, 'error'> {
  const { id, file, definition } = check;
  const expressions = checkExpressions(check)
    .filter(({ key }) => key !== 'for_each')
    .slice(-EXPRESSIONS_MAX)
    .map(({ key, program }) => ({
      key: clipped(key, KEY_LENGTH),
      text: clipped(program.text, EXPRESSION_LENGTH),
    }));
  return { id, level: file.level, path: file.path, summary: definition.summary, expressions };
}

async function evaluateRow(profile: CompiledProfile, row: Row, context: ProfileContext) {
  const { check, hasConditions, metrics } = profile;
  const item = treeScope(fromJson(row));
  const surroundings = (variant: CheckVariant) => (variables: RootScope) =>
    withVariant(context.contextOf({ item, variables }), variant);
  const around = await contextOfCheck(check, surroundings(context.variantOf('')));
  const isSkipped = evaluated(check.items?.skipIf ?? null, around);
  if (!(isSkipped instanceof Missing) && isTrue(isSkipped)) return undefined;
  const found = evaluated(profile.name, around);
  const unnamed = row.index === '0' ? check.file.name : '';
  const name = deviceText(typeof found === 'string' || typeof found === 'number' ? found : unnamed);
  const variant = context.variantOf(name || `#${row.index}`);
  const isChecked = hasConditions && isEnabled(variant);
  const result = isChecked ? await resolveCheck(check, surroundings(variant)) : null;
  return {
    index: row.index,
    name,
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

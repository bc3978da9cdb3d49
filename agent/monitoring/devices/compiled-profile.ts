import { z } from 'zod';
import type { DefinitionFile, PackFileValidator } from '@/agent/packs/pack-tree';
import { schemaError } from '@/agent/packs/schema-error';
import { errorOf, withLocation } from '@/agent/packs/with-location';
import { AppError } from '@/common/base/errors';
import { UNITS } from '@/common/base/metric';
import { didYouMean } from '@/common/base/nearest';
import type { Language } from '@/common/expression/parser';
import { pathsOf } from '@/common/expression/paths-of';
import { createProgram, type Program } from '@/common/expression/program';
import {
  POLL_LIMITS,
  type ProfileReading,
  profileMetricName,
} from '@/common/monitoring/devices/device-reading';
import { PORTS_CHECK } from '@/common/monitoring/devices/port-format';
import { withItemRoot } from '@/common/monitoring/listed-items';
import { type CompiledCheck, checkExpressions, compileCheck } from '../checks/compiled-check';

const OID_FORM = 'expected a numeric OID such as 1.3.6.1.2.1.1.3.0; snmptranslate -On prints it';
const oid = z
  .string(OID_FORM)
  .max(512)
  .regex(/^\.?[0-2](?:\.(?:0|[1-9]\d{0,9})){2,}$/, OID_FORM)
  .transform((text) => text.replace(/^\./, ''));
const prefixes = z.preprocess((value) => [value ?? []].flat(), z.array(oid).max(64));

function namedEntries<Value extends z.ZodType>(value: Value) {
  return z
    .record(profileMetricName, value, { error: nameError })
    .refine(
      (entries) => Object.keys(entries).length <= POLL_LIMITS.metrics,
      `expected at most ${POLL_LIMITS.metrics} entries`,
    );
}

function nameError({ code }: { readonly code?: string }): string | undefined {
  return code === 'invalid_key' ? 'expected a name of lower-case letters, digits and _' : undefined;
}

/** The check compiler validates these. */
const asInChecks = z.unknown().optional();

const profileSchema = z.strictObject({
  summary: z.string().min(1).max(512),
  if_object_id: prefixes.optional(),
  unless_object_id: prefixes.optional(),
  columns: namedEntries(oid).refine(
    (columns) => Object.keys(columns).length > 0,
    'expected at least one OID',
  ),
  name: z.string().min(1).optional(),
  lookups: namedEntries(
    z
      .strictObject({
        value: oid,
        where: oid.optional(),
        is: z.string().min(1).optional(),
        labels: z.record(z.string(), z.string()).default({}),
      })
      .refine(
        ({ where, is }) => (where === undefined) === (is === undefined),
        'expected both where and is, or neither',
      ),
  ).optional(),
  metrics: namedEntries(
    z.strictObject({
      value: z.string().min(1),
      unit: z.enum(UNITS).default('count'),
      kind: z.enum(['gauge', 'counter']).default('gauge'),
      title: z.string().min(1).max(120).optional(),
    }),
  ).optional(),
  variables: asInChecks,
  skip_if: asInChecks,
  critical_if: asInChecks,
  warning_if: asInChecks,
  unknown_if: asInChecks,
  recover_if: asInChecks,
  ok_output: asInChecks,
  warning_output: asInChecks,
  critical_output: asInChecks,
  unknown_output: asInChecks,
  attempts: asInChecks,
});

/** A value from other rows or another table. */
export interface Lookup {
  readonly name: string;
  readonly value: string;
  /** Selects the first row whose column has one of these values. Null lists all rows. */
  readonly where: { readonly column: string; readonly is: Program } | null;
  /** Replacements for values. */
  readonly labels: ReadonlyMap<string, string>;
}

/** A file in `devices/`: a table of a device, with its metrics and its per-item check. */
export interface CompiledProfile {
  readonly check: CompiledCheck;
  readonly hasConditions: boolean;
  /** OIDs by name. The first column defines the rows. */
  readonly columns: Readonly<Record<string, string>>;
  readonly lookups: readonly Lookup[];
  /** Names a row. */
  readonly name: Program | null;
  readonly metrics: readonly (ProfileReading['metrics'][number] & { readonly value: Program })[];
  appliesTo(objectId: string): boolean;
}

/** @throws {AppError} INVALID with the file, line and cause */
export function compileProfile(file: DefinitionFile, plain: Language): CompiledProfile {
  const error = schemaError(profileSchema, file.document, file.at);
  if (error !== undefined) throw new AppError('INVALID', error);
  const {
    if_object_id,
    unless_object_id,
    columns,
    name,
    metrics = {},
    lookups = {},
    ...rest
  } = profileSchema.parse(file.document);
  const hasConditions = ['critical_if', 'warning_if', 'unknown_if'].some((key) => key in rest);
  if (!hasConditions && Object.keys(metrics).length === 0)
    throw new AppError('INVALID', `${file.at([])}: expected metrics, critical_if or warning_if.`);
  if (`${file.pack}.${file.name}` === PORTS_CHECK.id)
    throw new AppError('INVALID', `${file.at([])}: snmp.ports is built in. Rename this file.`);
  const hasThreshold = 'critical_if' in rest || 'warning_if' in rest;
  const document = { ...rest, for_each: '[]', ...(!hasThreshold && { critical_if: 'False' }) };
  const check = compileCheck({ ...file, root: undefined, document }, plain);
  const own = ['index', ...Object.keys(columns)];
  const taken = Object.keys(lookups).find((lookup) => own.includes(lookup));
  if (taken !== undefined)
    throw new AppError('INVALID', `${file.at(['lookups', taken])}: ${taken} is already a column.`);
  const all = [...own, ...Object.keys(lookups)];
  const compile = (keys: readonly string[], text: string, known = all) => {
    const program = withLocation(file, keys, () => createProgram(text, withItemRoot(plain)));
    return requireColumns(file, keys, program, known);
  };
  for (const { key, program } of checkExpressions(check))
    requireColumns(file, key.split('.'), program, all);
  return {
    check,
    hasConditions,
    columns,
    lookups: Object.entries(lookups).map(([lookup, { value, where, is = '', labels }]) => ({
      name: lookup,
      value,
      where:
        where === undefined
          ? null
          : { column: where, is: compile(['lookups', lookup, 'is'], is, own) },
      labels: new Map(Object.entries(labels)),
    })),
    name: name === undefined ? null : compile(['name'], name),
    metrics: Object.entries(metrics).map(([metric, { value, title, ...description }]) => ({
      ...description,
      name: metric,
      title: title ?? metric,
      value: compile(['metrics', metric, 'value'], value),
    })),
    appliesTo(objectId) {
      const isPrefix = (prefix: string) => `${objectId}.`.startsWith(`${prefix}.`);
      return (if_object_id?.some(isPrefix) ?? true) && !unless_object_id?.some(isPrefix);
    },
  };
}

/** The pack loader's validator for device profiles. */
export function validateProfile(language: Language): PackFileValidator {
  return (file) => errorOf(() => compileProfile(file, language));
}

function requireColumns(
  file: DefinitionFile,
  keys: readonly string[],
  program: Program,
  columns: readonly string[],
): Program {
  for (const { root, below } of pathsOf(program.tree)) {
    if (root === 'item' && !columns.includes(below))
      throw new AppError(
        'INVALID',
        `${file.at(keys)}: ${keys.join('.')}: no column ${below}; ${didYouMean(below, columns)}.`,
      );
  }
  return program;
}

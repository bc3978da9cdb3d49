import { type Document, isNode, LineCounter } from 'yaml';
import { z } from 'zod';
import { AppError, messageOf } from '@/common/base/errors';
import { parseYaml } from '@/common/base/parse-yaml';
import { QueryError } from '../graphite/query-error';
import { BARE_RANGE, typeOf } from '../promql/check-types';
import { parsePromDuration } from '../promql/durations';
import { parseQuery } from '../promql/parse-query';
import type { Labels } from '../promql/vector';
import { parseTemplate } from './parse-template';
import type { RuleStatus } from './rule-status';

const DEFAULT_INTERVAL_MS = 60_000;
const INTERVAL_MS_MIN = 1_000;
const RULES_MAX = 2_000;

export type Rule = Pick<
  RuleStatus,
  'type' | 'name' | 'query' | 'forMs' | 'keepFiringForMs' | 'labels' | 'annotations'
>;

export interface RuleGroup {
  readonly file: string;
  readonly name: string;
  readonly intervalMs: number;
  readonly queryOffsetMs: number;
  /** Maximum series per rule; 0 for the default limit. */
  readonly limit: number;
  readonly rules: readonly Rule[];
}

/** @param path relative to the packs directory, such as `prometheus/rules/disk.yaml` */
export function isRuleFile(path: string): boolean {
  return /^[^/]+\/rules\/.+\.ya?ml$/.test(path);
}

/** Prometheus reads every scalar as text, so a key without a value is an empty string. */
const optional = <Schema extends z.ZodType>(schema: Schema) =>
  z.preprocess(
    (value) => (value === '' || value === 'null' ? undefined : value),
    schema.optional(),
  );

const duration = z.string().transform((text, context) => {
  const durationMs = parsePromDuration(text);
  if (durationMs !== undefined) return durationMs;
  context.addIssue(`invalid duration "${text}"; use a duration such as 5m`);
  return z.NEVER;
});

/** A string that `parse` accepts. */
const parsable = (parse: (text: string) => unknown) =>
  z.string().superRefine((text, context) => {
    try {
      parse(text);
    } catch (error) {
      const at = error instanceof QueryError ? error.at : undefined;
      context.addIssue(`${messageOf(error)}${at === undefined ? '' : ` (character ${at + 1})`}`);
    }
  });

function checkExpression(text: string): void {
  const type = typeOf(parseQuery(text));
  if (type === 'matrix') throw new QueryError(BARE_RANGE);
  if (type === 'string') throw new QueryError('Expected a number or a metric');
}

const labelName = z
  .string()
  .min(1)
  .refine((name) => name !== '__name__', 'the label __name__ cannot be set');
const templates = optional(z.record(labelName, parsable(parseTemplate)));

const rule = z
  .strictObject({
    alert: optional(z.string().max(200)),
    record: optional(
      z
        .string()
        .max(200)
        .regex(/^[^{}\s]+$/, 'expected a metric name without braces or spaces'),
    ),
    expr: parsable(checkExpression),
    for: optional(duration),
    keep_firing_for: optional(duration),
    labels: templates,
    annotations: templates,
  })
  .superRefine((given, context) => {
    if ((given.alert === undefined) === (given.record === undefined)) {
      context.addIssue('set either "alert" or "record"');
    }
    if (given.record === undefined) return;
    for (const key of ['for', 'keep_firing_for', 'annotations'] as const) {
      if (!given[key]) continue;
      context.addIssue({ code: 'custom', path: [key], message: 'not allowed in a recording rule' });
    }
  });

const group = z.strictObject({
  name: z.string().min(1).max(200),
  interval: optional(
    duration.refine((ms) => ms === 0 || ms >= INTERVAL_MS_MIN, 'the minimum interval is 1s'),
  ),
  query_offset: optional(duration),
  limit: optional(z.string().regex(/^\d+$/, 'expected a whole number').transform(Number)),
  labels: templates,
  rules: optional(z.array(rule).max(RULES_MAX)),
});

export const ruleFile = z
  .strictObject({ groups: optional(z.array(group).max(RULES_MAX)) })
  .superRefine(({ groups = [] }, context) => {
    const names = new Set<string>();
    for (const [index, { name }] of groups.entries()) {
      const path = ['groups', index, 'name'];
      if (names.has(name)) context.addIssue({ code: 'custom', path, message: 'duplicate group' });
      names.add(name);
    }
  });

/**
 * Parses a Prometheus rule file.
 * Source: https://prometheus.io/docs/prometheus/latest/configuration/recording_rules/
 * @throws {AppError} INVALID with the position of the first error
 */
export function parseRuleFile(path: string, text: string): RuleGroup[] {
  const lineCounter = new LineCounter();
  const invalid = (offset: number, message: string): AppError => {
    const { line, col } = lineCounter.linePos(offset);
    return new AppError('INVALID', `${path}:${line}:${col}: ${message}.`);
  };
  const document = parseYaml(text, lineCounter, '1.2', { schema: 'failsafe', merge: true });
  const [syntaxError] = document.errors;
  if (syntaxError) throw invalid(syntaxError.pos[0], `invalid YAML: ${syntaxError.message}`);
  let value: unknown;
  try {
    value = document.toJS() || {};
  } catch (error) {
    throw invalid(0, `invalid YAML: ${messageOf(error)}`);
  }
  const { data, error } = ruleFile.safeParse(value);
  if (data !== undefined) return (data.groups ?? []).map((one) => groupOf(path, one));
  const issue = error.issues.find(({ code }) => code === 'unrecognized_keys') ?? error.issues[0];
  const keys = [...(issue?.path ?? []), ...(issue?.code === 'unrecognized_keys' ? issue.keys : [])];
  const field = issue?.path.join('.') || 'rule file';
  throw invalid(offsetOf(document, keys), `${field}: ${issue?.message}`);
}

function offsetOf(document: Document, keys: readonly PropertyKey[]): number {
  const node = document.getIn(keys, true);
  if (isNode(node) && node.range) return node.range[0];
  return keys.length === 0 ? 0 : offsetOf(document, keys.slice(0, -1));
}

function groupOf(file: string, given: z.output<typeof group>): RuleGroup {
  return {
    file,
    name: given.name,
    intervalMs: given.interval || DEFAULT_INTERVAL_MS,
    queryOffsetMs: given.query_offset ?? 0,
    limit: given.limit ?? 0,
    rules: (given.rules ?? []).map((one) => ruleOf(one, given.labels)),
  };
}

function ruleOf(given: z.output<typeof rule>, groupLabels: Labels | undefined): Rule {
  return {
    type: given.record === undefined ? 'alerting' : 'recording',
    name: given.record ?? given.alert ?? '',
    query: given.expr.trim(),
    forMs: given.for ?? 0,
    keepFiringForMs: given.keep_firing_for ?? 0,
    labels: { ...groupLabels, ...given.labels },
    annotations: given.annotations ?? {},
  };
}

import { z } from 'zod';
import { duration, expression, itemList, line, summary } from '@/common/base/definition-schema';
import type { ComplianceMode } from '@/common/compliance/compliance';
import { afterNames, changeKeys, command } from '@/common/compliance/read-compliance';
import { path, rightsSchema, serviceName } from '../definitions/parameter-schemas';

/** Delimits the generated part of a file. The rest is left unchanged. */
const mark = z.string().min(1).max(1_024).optional();
const INTERVAL_MS = 5_000;

const unitNames = z.preprocess(
  (value) => (typeof value === 'string' ? [value] : value),
  z.array(serviceName).max(32),
);

const written = {
  path: path.describe('Output file.'),
  template: line
    .max(255)
    .regex(/^[^/.][^/]*$/, 'expected the name of a file in generators/templates')
    .describe('File name in generators/templates.'),
  partial_start: mark,
  partial_end: mark,
  if_partial_missing: z.enum(['append']).optional(),
  /** What `command` restarts, where its words do not show that. */
  restarts: unitNames.optional(),
  ...changeKeys,
};

const ownForm = z.strictObject({
  summary,
  if: expression.default('True'),
  mode: z
    .enum(['audit', 'enforce'])
    .default('enforce')
    .transform((mode): ComplianceMode => mode),
  interval: duration(1_000).default(INTERVAL_MS),
  after: afterNames.optional(),
  for_each: itemList.optional(),
  ...written,
  /**
   * For a single setting: the template's one line replaces the lines that match this RE2 pattern.
   */
  match: z.string().min(1).max(256).optional(),
  /** A command that validates the new file, `{file}`, before it is moved into place. */
  check: command(false).optional(),
  /** Run after a change. */
  command: command(false).optional(),
  ...rightsSchema,
});

/** In the original's format, a generator without a condition applies to no node. */
const originalForm = z
  .looseObject({
    generate_if: expression.optional(),
    if_group: line.optional(),
    ...written,
    command: command(true).optional(),
  })
  .transform(({ generate_if, if_group, path, template, ...rest }) => ({
    if:
      generate_if ??
      (if_group === undefined ? 'False' : `is_in_group(${JSON.stringify(if_group)})`),
    mode: 'enforce' as const,
    interval: INTERVAL_MS,
    path,
    template,
    command: rest.command,
    restarts: rest.restarts,
    partial_start: rest.partial_start,
    partial_end: rest.partial_end,
    if_partial_missing: rest.if_partial_missing,
    keep_on_failure: rest.keep_on_failure,
    keep_on_disconnect: rest.keep_on_disconnect,
    independent: rest.independent,
  }));

export type GeneratorDefinition = Partial<z.output<typeof ownForm>> & z.output<typeof originalForm>;

/** Selects a file's schema by its root key. */
export function generatorSchema(root: string | undefined): z.ZodType<GeneratorDefinition> {
  return (root === undefined ? ownForm : originalForm) as z.ZodType<GeneratorDefinition>;
}

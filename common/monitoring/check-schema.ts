import { z } from 'zod';
import { duration, expression, itemList, line, summary } from '@/common/base/definition-schema';
import { coerceBoolean } from '@/common/base/typed-values';
import { WHEN_MISSING } from './check-definition';
import { readDelay } from './check-delay';
import { meaningKeys } from './read-traits';

const INTERVAL_MS = 10_000;
export const PLUGIN_TIMEOUT_MS = 30_000;
const NAME = /^[A-Za-z_][A-Za-z0-9_]{0,63}$/;

const common = {
  if_group: line.optional(),
  interval: duration(1_000).default(INTERVAL_MS),
  variables: z
    .record(z.string().regex(NAME, 'a name of letters, digits and _'), expression)
    .default({}),
  critical_if: expression.optional(),
  warning_if: expression.optional(),
  ok_output: line.optional(),
  warning_output: line.optional(),
  critical_output: line.optional(),
} as const;

/** The native check file format. */
export const nativeCheck = z.strictObject({
  ...common,
  ...meaningKeys.shape,
  summary,
  if: expression.optional(),
  for_each: itemList.optional(),
  skip_if: expression.optional(),
  when_missing: z.enum(WHEN_MISSING).optional(),
  remember_if: expression.optional(),
  forget_if: expression.optional(),
  missing_warning_if: expression.optional(),
  missing_output: line.optional(),
  unknown_if: expression.optional(),
  unknown_output: line.optional(),
  recover_if: expression.optional(),
  attempts: z.int().min(1).max(100).default(1),
  for: duration(0).optional(),
  delay: z
    .string()
    .max(200)
    .transform((text, context) => {
      const read = readDelay(text);
      if (typeof read !== 'string') return read;
      context.addIssue({ code: 'custom', message: read });
      return z.NEVER;
    })
    .optional(),
  retry_interval: duration(1_000).optional(),
  unknown_if_missing: z.preprocess(coerceBoolean, z.boolean()).default(true),
  run: z
    .array(z.union([z.string().max(4_000), z.number().transform(String)]))
    .min(1)
    .max(200)
    .refine(([program]) => program !== '', 'expected the program first')
    .optional(),
  timeout: duration(1_000).default(PLUGIN_TIMEOUT_MS),
  passive: z.preprocess(coerceBoolean, z.boolean()).default(false),
  expect_every: duration(1_000).optional(),
  grace: duration(0).optional(),
});

/** The original OpsBro's format. Extra keys are script macros. */
export const originalCheck = z
  .object({
    ...common,
    display_name: line.optional(),
    notes: z.string().optional(),
    script: line.optional(),
  })
  .catchall(z.unknown());

export type NativeCheck = z.output<typeof nativeCheck>;
export type OriginalCheck = z.output<typeof originalCheck>;

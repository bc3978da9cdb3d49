import { z } from 'zod';
import { parseDuration } from '@/common/base/duration';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { groupSetText } from './group-set-text';

export const customCheckName = z
  .string()
  .regex(
    /^[a-z][a-z0-9-]{0,49}$/,
    'expected up to 50 lowercase letters, digits and dashes, starting with a letter',
  );

const common = {
  name: customCheckName,
  summary: machineText(200, 1),
  direction: z.enum(['above', 'below']),
  warning: z.number().nullable().default(null),
  critical: z.number().nullable().default(null),
  /** How long the condition must hold. */
  for: z
    .string()
    .refine(
      (text) => (parseDuration(text) ?? Number.NaN) <= 7 * 86_400_000,
      'expected a duration such as 0s or 5m, at most 7d',
    )
    .default('0s'),
};

/** A threshold alert, as the "New check" form describes it. */
export const customCheck = z
  .discriminatedUnion('kind', [
    /** Evaluated by each node on a collector value. */
    z.strictObject({
      kind: z.literal('node'),
      ...common,
      /** The collector and its keys; `*` stands for every key. */
      path: z
        .array(z.string().regex(/^[^"{}\p{Cc}]{1,256}$/u))
        .min(2, 'select a metric')
        .max(16),
      group: groupSetText.default(''),
      /** Runs the check on this node only. */
      nodeId: nodeRef.optional(),
      /** Compares 100 minus the value, such as CPU usage instead of idle time. */
      complement: z.boolean().optional(),
      /** Whether nodes without the value are skipped instead of unknown. */
      skipsMissing: z.boolean().default(false),
    }),
    /** Evaluated by the server on a PromQL query. */
    z.strictObject({
      kind: z.literal('query'),
      ...common,
      query: z.string().trim().min(1, 'enter a query').max(4_096),
    }),
  ])
  .superRefine(({ direction, warning, critical }, context) => {
    const fail = (message: string) =>
      context.addIssue({ code: 'custom', path: ['critical'], message });
    if (warning === null && critical === null) fail('enter a warning or critical threshold');
    if (warning === null || critical === null) return;
    if (direction === 'above' ? critical <= warning : critical >= warning)
      fail(`expected a value ${direction} the warning threshold`);
  });

export type CustomCheck = z.output<typeof customCheck>;

export interface CustomCheckRow {
  readonly name: string;
  readonly kind: CustomCheck['kind'];
}

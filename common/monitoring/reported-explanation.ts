import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import type { ExplainedNode, Explanation } from '@/common/expression/explain';
import type { CheckExplanationPart } from './check-report';

/** Above any valid expression's depth; limits untrusted agent data. */
const DEPTH_MAX = 400;

const text = machineText(16_000);
const place = z.number().int().min(0);

const outcome = z.discriminatedUnion('is', [
  z.object({
    is: z.literal('value'),
    /** Pages display `shown`. Stored explanations may omit the value. */
    value: z.json().default(null),
    shown: text,
    isTrue: z.boolean(),
  }),
  z.object({ is: z.literal('missing'), reason: text }),
  z.object({ is: z.literal('skipped') }),
  z.object({ is: z.literal('failed'), sentence: text, isBelow: z.boolean() }),
]);

const origin = z.object({
  path: text,
  source: text,
  atMs: moment.nullable(),
  ageMs: z.number().min(0).nullable(),
  pack: text.nullable(),
  level: text.nullable(),
  unit: text.nullable(),
});

const kinds = [
  'literal',
  'reference',
  'text',
  'list',
  'tuple',
  'dict',
  'unary',
  'not',
  'binary',
  'logic',
  'compare',
  'conditional',
  'subscript',
  'slice',
  'call',
  'method',
] as const satisfies readonly ExplainedNode['kind'][];

const explainedNode = z.object({
  kind: z.enum(kinds),
  text,
  start: place,
  end: place,
  outcome,
  origin: origin.optional(),
  get children() {
    return z.array(explainedNode).max(1_000);
  },
});

const explanation = z.object({ text, outcome, root: explainedNode });
const parts = z.array(z.object({ key: machineText(80, 1), explanation })).max(64);

/** @returns the agent's explanation; `undefined` if invalid */
export function readExplanation(payload: unknown): Explanation | undefined {
  return isDeep(payload)
    ? undefined
    : (explanation.safeParse(payload).data as Explanation | undefined);
}

/** @returns the parts of a check's explanation; `undefined` if invalid */
export function readExplanationParts(
  payload: unknown,
): readonly CheckExplanationPart[] | undefined {
  return isDeep(payload)
    ? undefined
    : (parts.safeParse(payload).data as readonly CheckExplanationPart[] | undefined);
}

/** Whether data is nested too deeply for a recursive schema. */
function isDeep(payload: unknown): boolean {
  let level: unknown[] = [payload];
  for (let depth = 0; level.length > 0; depth += 1) {
    if (depth > DEPTH_MAX) return true;
    level = level.flatMap((value) =>
      typeof value === 'object' && value !== null ? Object.values(value) : [],
    );
  }
  return false;
}

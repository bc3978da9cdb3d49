import { z } from 'zod';
import {
  type DefinitionProblem,
  definitionProblem,
  duration,
  expression,
  line,
  summary,
} from '@/common/base/definition-schema';

/** A parsed detector with uncompiled expressions. */
export interface DetectorDefinition {
  readonly summary: string;
  readonly condition: string;
  /** Templates for the group names assigned while the condition holds. */
  readonly groups: readonly string[];
  readonly intervalMs: number;
  readonly source: 'detected' | 'hosting';
}

export type ReadDetector = DetectorDefinition | { readonly problem: DefinitionProblem };

const INTERVAL_MS = 10_000;
const groups = z.array(line.max(1_024)).min(1).max(64);
const interval = duration(1_000).default(INTERVAL_MS);

/** The native detector file format. */
export const ownDetector = z.strictObject({
  summary,
  if: expression,
  groups,
  interval,
  /** `hosting` for provider data, such as cloud tags. */
  source: z.literal('hosting').optional(),
});

/** The original OpsBro's format. */
const originalDetector = z.looseObject({ apply_if: expression, add_groups: groups, interval });

/** Parses a detector file in the current or original format. */
export function readDetector({
  document,
  root,
  name,
}: {
  readonly document: unknown;
  /** `detector` in the original's form. */
  readonly root: string | undefined;
  /** Default name. */
  readonly name: string;
}): ReadDetector {
  if (root === undefined) {
    const read = ownDetector.safeParse(document);
    if (!read.success) return { problem: definitionProblem(read.error, 'a detector', document) };
    const { if: condition, interval: intervalMs, source = 'detected', ...rest } = read.data;
    return { ...rest, condition, intervalMs, source };
  }
  const read = originalDetector.safeParse(document);
  if (!read.success) return { problem: definitionProblem(read.error, 'a detector', document) };
  return {
    summary: name,
    condition: read.data.apply_if,
    groups: read.data.add_groups,
    intervalMs: read.data.interval,
    source: 'detected',
  };
}

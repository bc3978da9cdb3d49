import { z } from 'zod';
import type { Explanation } from '@/common/expression/explain';
import { type CheckResult, checkEvent } from './check';
import type { CheckDescriptor, CheckStatus } from './check-status';

/** A check's status as reported by the agent. */
export interface CheckReport
  extends CheckStatus,
    Readonly<Pick<CheckDescriptor, 'id' | 'name' | 'pack' | 'level' | 'path' | 'summary' | 'way'>>,
    Readonly<Pick<CheckDescriptor, 'attempts' | 'forMs' | 'intervalMs' | 'traits'>> {
  readonly perfdata: CheckResult['perfdata'];
  /** Since the start of the agent. */
  readonly runs: number;
}

/** Live evaluation of a check's expressions. */
export interface CheckExplanation {
  readonly report: CheckReport;
  readonly parts: readonly CheckExplanationPart[];
}

export interface CheckExplanationPart {
  /** The key in the file: `critical_if`, `variables.used`. */
  readonly key: string;
  readonly explanation: Explanation;
}

export const checkHistoryEntry = z.intersection(
  z.object({ check: z.string().max(200) }),
  checkEvent,
);

/** An event in a check's history. */
export type CheckHistoryEntry = z.infer<typeof checkHistoryEntry>;

import { z } from 'zod';
import type { CheckState, ResultState } from '@/common/base/check-state';
import type { PackLevel } from '@/common/base/pack';
import type { Explanation } from '@/common/expression/explain';
import { checkEvent } from './check';
import type { PerfValue } from './perfdata';

/** A check's status as reported by the agent. */
export interface CheckReport {
  /** `linux.memory` */
  readonly id: string;
  readonly name: string;
  readonly pack: string;
  readonly level: PackLevel;
  readonly path: string;
  readonly summary: string;
  readonly way: 'evaluated' | 'plugin' | 'passive';
  readonly state: CheckState;
  readonly sinceMs: number;
  /** Whether the check applies to the host; see `reason`. */
  readonly applies: boolean;
  readonly reason: string;
  readonly output: string;
  readonly perfdata: readonly PerfValue[];
  readonly isFlapping: boolean;
  readonly changePercent: number;
  /** Soft state: failures that are not yet confirmed. */
  readonly soft: { readonly state: ResultState; readonly attempt: number } | null;
  readonly attempts: number;
  readonly forMs: number;
  readonly intervalMs: number;
  readonly lastResultMs: number | null;
  readonly durationMs: number | null;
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

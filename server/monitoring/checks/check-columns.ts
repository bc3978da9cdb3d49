import { CHECK_STATES, type CheckState, RESULT_STATES } from '@/common/base/check-state';
import type { CheckStatus, ItemStatus } from '@/common/monitoring/check-status';
import type { ResultCodes } from '@/common/monitoring/check-traits';
import type { NodeCheck } from '@/server/db/generated/client';

/** The columns of "NodeCheck" that hold a check's status, with their SQL types. */
export const STATUS_COLUMNS = {
  state: 'text',
  since: 'timestamptz',
  applies: 'boolean',
  reason: 'text',
  output: 'text',
  isFlapping: 'boolean',
  changePercent: 'float4',
  softState: 'text',
  softAttempt: 'int4',
  lastResultAt: 'timestamptz',
  durationMs: 'float4',
  neverWorked: 'boolean',
  reasonCode: 'text',
  failedCollector: 'text',
  items: 'jsonb',
} as const;

export interface StatusColumns
  extends Readonly<Pick<NodeCheck, Exclude<keyof typeof STATUS_COLUMNS, 'items'>>> {
  readonly items: readonly ItemStatus[] | null;
}

const ATTEMPT_MAX = 1_000_000;

export function toColumns({ sinceMs, soft, lastResultMs, ...status }: CheckStatus): StatusColumns {
  return {
    ...status,
    neverWorked: status.neverWorked ?? false,
    reasonCode: status.reasonCode ?? null,
    failedCollector: status.failedCollector ?? null,
    items: status.items ?? null,
    since: new Date(sinceMs),
    changePercent: rounded(status.changePercent),
    softState: soft?.state ?? null,
    softAttempt: soft === null ? null : Math.min(soft.attempt, ATTEMPT_MAX),
    lastResultAt: lastResultMs === null ? null : new Date(lastResultMs),
    durationMs: status.durationMs === null ? null : rounded(status.durationMs),
  };
}

export function fromColumns(row: StatusColumns): CheckStatus {
  const softState = RESULT_STATES.find((state) => state === row.softState);
  return {
    state: checkState(row.state) ?? 'unknown',
    sinceMs: row.since.getTime(),
    applies: row.applies,
    reason: row.reason,
    output: row.output,
    isFlapping: row.isFlapping,
    changePercent: row.changePercent,
    soft: softState === undefined ? null : { state: softState, attempt: row.softAttempt ?? 1 },
    lastResultMs: row.lastResultAt?.getTime() ?? null,
    durationMs: row.durationMs,
    ...(row.neverWorked && { neverWorked: true }),
    ...codesFromColumns(row),
    ...(row.items && { items: row.items }),
  };
}

export function codesFromColumns(row: Pick<StatusColumns, keyof ResultCodes>): ResultCodes {
  const { reasonCode, failedCollector } = row;
  return { ...(reasonCode && { reasonCode }), ...(failedCollector && { failedCollector }) };
}

export function checkState(text: string): CheckState | null {
  return CHECK_STATES.find((state) => state === text) ?? null;
}

/** A `real` cannot represent very large or very small doubles. */
function rounded(value: number): number {
  return Math.round(Math.min(value, 1e12) * 1_000) / 1_000;
}

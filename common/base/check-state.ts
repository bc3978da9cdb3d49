/** Results of a check run, indexed by plugin exit code. */
export const RESULT_STATES = ['ok', 'warning', 'critical', 'unknown'] as const;

/** Check states. `pending`: no confirmed result yet. `stale`: expected results are missing. */
export const CHECK_STATES = [...RESULT_STATES, 'pending', 'stale'] as const;

export function isProblem(state: (typeof CHECK_STATES)[number]): boolean {
  return state !== 'ok' && state !== 'pending';
}

export type ResultState = (typeof RESULT_STATES)[number];
export type CheckState = (typeof CHECK_STATES)[number];

/** Whether a check or item has run, and is pending for the reason in its output. */
export function isPostponed(status: {
  readonly state: CheckState;
  readonly soft: object | null;
  readonly output: string;
}): boolean {
  return status.state === 'pending' && status.soft === null && status.output !== '';
}

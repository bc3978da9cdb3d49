/** Why an enforced rule is not compliant yet, although the agent will continue by itself. */
export const WAITING_CODES = [
  'pending',
  'slot',
  'budget',
  'interruption',
  'verifying',
  'unknown',
] as const;

/** Why an enforced rule needs an operator. `dependency`: or a service on another host. */
export const BLOCKED_CODES = [
  'failed',
  'manual',
  'paused',
  'allowlist',
  'loop',
  'dependency',
] as const;

export type HoldCode = (typeof WAITING_CODES)[number] | (typeof BLOCKED_CODES)[number];

/** An enforced rule or generator that has not converged. A dependent step has its cause's code. */
export interface OutstandingStep {
  readonly pack: string;
  /** `site.nginx`, or `site.generators.nginx`. */
  readonly rules: string;
  readonly rule: string;
  readonly code: HoldCode;
  readonly reason: string;
}

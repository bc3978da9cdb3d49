import { z } from 'zod';
import { moment } from '@/common/base/moment';
import type { PackLevel } from '@/common/base/pack';
import { BLOCKED_CODES, WAITING_CODES } from './convergence';
import { differenceSentence } from './difference-sentence';

/** `audit` only reports; `enforce` also remediates where the host allows it. */
export const COMPLIANCE_MODES = ['audit', 'enforce'] as const;
export type ComplianceMode = (typeof COMPLIANCE_MODES)[number];

/**
 * Rule states, worst first. `drifted`: not compliant. `fixed`: remediated by this run. `unknown`:
 * undetermined. The server handles rules that a node has not reported.
 */
export const COMPLIANCE_STATES = [
  'error',
  'drifted',
  'unknown',
  'fixed',
  'pending',
  'compliant',
  'not-eligible',
] as const;
export type ComplianceState = (typeof COMPLIANCE_STATES)[number];

/** The reason while a rule waits to remediate. It is constant, so that it causes no events. */
export const WAITS_FOR_TURN =
  'remediation is queued: at most 10 % of the cluster starts changing at once';

/** The reason while a rule waits until its service can be interrupted. */
export const WAITS_FOR_DRAIN =
  'remediation is queued: the host is drained first, once the other members of its service can take over';

/** The reason prefix of a rule blocked by the kill switch. */
export const FLEET_IS_PAUSED = 'the fleet is paused';

/** The reason prefix of a rule whose remediation is waived. */
export const IS_WAIVED = 'waived';

/** The same reasons as reported by older agents. */
export const LEGACY_WAITS_FOR_TURN =
  'it waits for its turn: no more than a tenth of the cluster begins to change at once';
export const LEGACY_IS_WAIVED = 'it is waived';

/** A deviation from the desired state. */
const difference = z.object({
  /** `owner of /etc/passwd`. */
  what: z.string(),
  expected: z.string(),
  found: z.string(),
});
export type Difference = Readonly<z.infer<typeof difference>>;

/** The result of one rule run, with evidence. */
export const ruleResult = z
  .object({
    name: z.string(),
    title: z.string().optional(),
    type: z.string(),
    /** Set if it differs from the mode of its file. */
    mode: z.enum(COMPLIANCE_MODES).optional(),
    state: z.enum(COMPLIANCE_STATES),
    /** When the state began. */
    sinceMs: moment,
    /** The reason for the state or for skipped remediation; otherwise empty. */
    reason: z.string(),
    /** Why an enforced rule has not converged. */
    hold: z.enum([...WAITING_CODES, ...BLOCKED_CODES]).optional(),
    /** The names of the secret parameters that it needs on this host. */
    secrets: z.array(z.string()).readonly().optional(),
    /** The differences before remediation. */
    differences: z.array(difference).readonly(),
    /** IDs of the applied changes, for reverting them. */
    changes: z.array(z.string()).readonly(),
    /** Changes when the rule does. */
    version: z.string(),
    atMs: moment,
  })
  .readonly();
export type RuleResult = z.infer<typeof ruleResult>;

/** A rule changed state or was remediated. */
export const ruleEvent = z
  .object({
    /** Rule file ID: `linux.passwd`. */
    rules: z.string(),
    rule: z.string(),
    title: z.string().optional(),
    atMs: moment,
    from: z.enum(COMPLIANCE_STATES),
    to: z.enum(COMPLIANCE_STATES),
    /** Describes the difference or the reason. */
    text: z.string(),
    /** The differences that a successful remediation removed. */
    remediated: z.array(difference).readonly().optional(),
    changes: z.array(z.string()).readonly(),
  })
  .readonly();
export type RuleEvent = z.infer<typeof ruleEvent>;

/** A rule file and its status on a node. */
export interface ComplianceReport {
  /** `linux.passwd`: the pack and the file. */
  readonly id: string;
  readonly pack: string;
  readonly level: PackLevel;
  readonly path: string;
  readonly summary: string;
  readonly mode: ComplianceMode;
  readonly intervalMs: number;
  readonly state: ComplianceState;
  /** When the state began. */
  readonly sinceMs: number;
  readonly rules: readonly RuleResult[];
}

/** A change that a rule would make. */
export interface PlannedChange {
  /** `write /etc/motd`. */
  readonly text: string;
  /** Unified diff for file changes; otherwise empty. */
  readonly diff: string;
  /** Why the change is currently blocked; otherwise empty. */
  readonly refusal: string;
  /** The content is not world-readable, so it stays on the host. */
  readonly isPrivate: boolean;
}

/** A change that a rule made. */
export interface AppliedChange extends Omit<PlannedChange, 'refusal'> {
  /** Of a world-readable generated file that has not changed since. */
  readonly content?: string;
}

/** A rule's status and planned changes, in order. */
export interface PlannedRule
  extends Pick<
    RuleResult,
    'name' | 'title' | 'type' | 'mode' | 'state' | 'reason' | 'differences'
  > {
  /** Its file: `linux.passwd`. */
  readonly rules: string;
  readonly planned: readonly PlannedChange[];
  /** The rule files whose removal of access takes precedence over all or part of it. */
  readonly overriddenBy?: readonly string[];
  /** Absent if there is nothing that the agent could change. */
  readonly fix?: RuleFix;
}

/** The ways to remediate one rule once, in either mode. */
export interface RuleFix {
  /** The equivalent shell command, for root; empty on Windows. */
  readonly command: string;
  /** Why the agent would not apply it now; otherwise empty. */
  readonly refusal: string;
  /** The command that allows it on the host; empty unless the allowlist blocks it. */
  readonly allowCommand: string;
}

/** A state as people read it. `drifted` also covers rules that never passed. */
export function stateLabel(state: ComplianceState | 'absent'): string {
  return state === 'drifted' ? 'failing' : state;
}

/** `nginx is stopped, but should be running`; `permissions of /etc/motd: expected 644, found 600` */
export function differenceText(difference: Difference): string {
  const { what, expected, found } = difference;
  return differenceSentence(difference) ?? `${what}: expected ${expected}, found ${found}`;
}

/** Explains a rule's status: its differences and why they remain. */
export function ruleNote({
  differences,
  reason,
}: Pick<RuleResult, 'differences' | 'reason'>): string {
  const all = differences.map(differenceText);
  return (reason === '' ? all : [...all, reason]).join('; ');
}

/** The worst state. Inapplicable rules count only if there are no others. */
export function worstState(states: readonly ComplianceState[]): ComplianceState {
  return COMPLIANCE_STATES.find((state) => states.includes(state)) ?? 'not-eligible';
}

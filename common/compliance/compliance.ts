import { z } from 'zod';
import { moment } from '@/common/base/moment';
import type { PackLevel } from '@/common/base/pack';

/** `audit` looks and says; `enforce` also mends, where the machine itself allows it. */
export const COMPLIANCE_MODES = ['audit', 'enforce'] as const;
export type ComplianceMode = (typeof COMPLIANCE_MODES)[number];

/**
 * How things stand with a rule, the worst first. `drifted`: not as it shall be, and left so.
 * `fixed`: it had drifted, and this run mended it. `unknown`: it could not be told. A node that has
 * said nothing of a rule is the server's business.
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

/** The reason of a rule that is about to mend what it found: the same words each time, so that nothing seems to happen. */
export const WAITS_FOR_TURN =
  'remediation is queued: at most 10% of the cluster starts changing at once';

/** How the reason of a rule begins that the kill switch holds back. */
export const FLEET_IS_PAUSED = 'the fleet is paused';

/** How that of a rule begins that would mend, were it not waived. */
export const IS_WAIVED = 'waived';

/** The same reasons as reported by older agents. */
export const LEGACY_WAITS_FOR_TURN =
  'it waits for its turn: no more than a tenth of the cluster begins to change at once';
export const LEGACY_IS_WAIVED = 'it is waived';

/** One thing that is not as the rule wants it. */
const difference = z.object({
  /** `owner of /etc/passwd`. */
  what: z.string(),
  expected: z.string(),
  found: z.string(),
});
export type Difference = Readonly<z.infer<typeof difference>>;

/** What a run of one rule came to, with its evidence. */
export const ruleResult = z
  .object({
    name: z.string(),
    title: z.string().optional(),
    type: z.string(),
    state: z.enum(COMPLIANCE_STATES),
    /** When the state began. */
    sinceMs: moment,
    /** Why it is in this state, and why nothing was mended; else empty. */
    reason: z.string(),
    /** What was found before anything was mended. */
    differences: z.array(difference).readonly(),
    /** The numbers of the changes that were made, by which they are undone. */
    changes: z.array(z.string()).readonly(),
    /** Changes when the rule does. */
    version: z.string(),
    atMs: moment,
  })
  .readonly();
export type RuleResult = z.infer<typeof ruleResult>;

/** A rule stands otherwise than before, or something was mended. */
export const ruleEvent = z
  .object({
    /** The file of rules: `linux.passwd`. */
    rules: z.string(),
    rule: z.string(),
    title: z.string().optional(),
    atMs: moment,
    from: z.enum(COMPLIANCE_STATES),
    to: z.enum(COMPLIANCE_STATES),
    /** What differed, or why it is so, in a sentence. */
    text: z.string(),
    changes: z.array(z.string()).readonly(),
  })
  .readonly();
export type RuleEvent = z.infer<typeof ruleEvent>;

/** A file of rules, and how its node stands with it. */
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

/** What a rule would do to the machine, and has not. */
export interface PlannedChange {
  /** `write /etc/motd`. */
  readonly text: string;
  /** Of a file: what would be another, as a unified diff; else empty. */
  readonly diff: string;
  /** Why it would not be made just now; empty where it would. */
  readonly refusal: string;
  /** It has text that not everybody on the machine may read, and that is not told to others. */
  readonly isPrivate: boolean;
}

/** What a rule did to the machine. */
export type AppliedChange = Omit<PlannedChange, 'refusal'>;

/** How a rule stands and what it would change, in its order. */
export interface PlannedRule
  extends Pick<RuleResult, 'name' | 'title' | 'type' | 'state' | 'reason' | 'differences'> {
  /** Its file: `linux.passwd`. */
  readonly rules: string;
  readonly planned: readonly PlannedChange[];
}

/** `permissions of /etc/passwd: 0644 expected, 0600 found`. */
export function differenceText({ what, expected, found }: Difference): string {
  return `${what}: expected ${expected}, found ${found}`;
}

/** Why a rule stands as it does: what differs, and why that was left so. */
export function ruleNote({
  differences,
  reason,
}: Pick<RuleResult, 'differences' | 'reason'>): string {
  const all = differences.map(differenceText);
  return (reason === '' ? all : [...all, reason]).join('; ');
}

/** The worst of them; rules that are not for this node count only where there are no others. */
export function worstState(states: readonly ComplianceState[]): ComplianceState {
  return COMPLIANCE_STATES.find((state) => states.includes(state)) ?? 'not-eligible';
}

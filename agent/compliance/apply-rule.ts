import { createHash } from 'node:crypto';
import { AppError } from '@/common/base/errors';
import {
  type ComplianceMode,
  type RuleResult,
  WAITS_FOR_TURN,
} from '@/common/compliance/compliance';
import type { Change } from './change';
import type { Finding, RuleType } from './define-rule-type';
import type { Enforcer } from './enforcer';
import type { FollowUps } from './follow-ups';
import type { PendingCommands } from './pending-commands';
import { postCommand } from './post-command';
import type { ChangeAuthor } from './remediation-loops';
import type { RemediationSlot } from './remediation-slot';
import type { RunView } from './run-view';

/** A run's result, without the rule's metadata. */
export type RuleOutcome = Pick<RuleResult, 'state' | 'reason' | 'differences' | 'changes'>;

export interface ApplyContext {
  /** The rule file and rule name, for the change journal. */
  readonly author: string;
  readonly mode: ComplianceMode;
  /** Why the rule is only audited although its file enforces it. */
  readonly waiver?: string | undefined;
  readonly machine: RunView;
  /** Unused in audit mode. */
  readonly enforcer: Pick<Enforcer, 'make' | 'refusal' | 'ran'>;
  readonly owed: PendingCommands;
  readonly followUps: FollowUps;
  readonly turn: Pick<RemediationSlot, 'waitMs'>;
}

/** A rule's desired state, with its parameters resolved. */
export interface ResolvedRule {
  readonly type: RuleType;
  readonly version: string;
  readonly wanted: unknown;
  readonly postCommands: readonly (readonly string[])[];
}

const OWED = 'a post-change command is pending, but the rules are now audit-only';

/**
 * Inspects a rule and, in `enforce` mode, remediates what is allowed.
 * @throws {AppError} if inspection fails
 */
export async function applyRule(rule: ResolvedRule, keeping: ApplyContext): Promise<RuleOutcome> {
  const { mode, owed, author, waiver } = keeping;
  const finding = withFollowUps(await inspect(rule, keeping), rule, keeping);
  if (finding.differences.length === 0) {
    if (mode !== 'audit') keeping.enforcer.ran(authorOf(rule, author), []);
    if (!owed.has(author)) return outcome('compliant');
    if (mode === 'audit') return outcome('compliant', OWED);
    return enforced(finding, (changes) => runOwed(rule, keeping, changes));
  }
  if (mode === 'audit' || finding.changes.length === 0) {
    return { ...outcome('drifted', waiver ?? finding.remark), differences: finding.differences };
  }
  return enforced(finding, (changes) => remediate(rule, finding, keeping, changes));
}

/** Changes must be based on the host's current state, not on reads cached by other rules. */
async function inspect(
  { type, wanted }: ResolvedRule,
  { mode, machine }: ApplyContext,
): Promise<Finding> {
  const finding = await type.inspect(wanted, machine);
  if (mode === 'audit' || finding.changes.length === 0) return finding;
  await machine.forget();
  return type.inspect(wanted, machine);
}

/** A finding plus the rule's pending follow-up commands. */
export function withFollowUps(
  finding: Finding,
  rule: ResolvedRule,
  { author, followUps }: { author: string; followUps?: FollowUps },
): Finding {
  return followUps?.has(author) ? followUps.addedTo(finding, authorOf(rule, author)) : finding;
}

type Verdict = Pick<RuleOutcome, 'state' | 'reason'>;

/** @param act appends the IDs of its changes to the list, even if it fails partway */
async function enforced(
  { differences }: Finding,
  act: (changes: string[]) => Promise<Verdict>,
): Promise<RuleOutcome> {
  const changes: string[] = [];
  try {
    return { ...(await act(changes)), differences, changes };
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return { state: 'error', reason: error.message, differences, changes };
  }
}

async function remediate(
  rule: ResolvedRule,
  finding: Finding,
  keeping: ApplyContext,
  changes: string[],
): Promise<Verdict> {
  const { author, machine, enforcer, owed, followUps, turn } = keeping;
  const { type, wanted, postCommands } = rule;
  const by = authorOf(rule, author);
  // A file changed without its reload would only appear remediated.
  const commands = postCommands.map(postCommand);
  const [first] = finding.changes;
  const reason =
    commands.map((each) => enforcer.refusal(each, by, undefined)).find(isThere) ??
    (first && enforcer.refusal(first, by, type.name));
  if (reason !== undefined) return { state: 'drifted', reason };
  // Generated files would be stale if they waited for a slot, but simultaneous restarts are worse.
  const isPrompt = type.name === 'generator' && ![...commands, ...finding.changes].some(interrupts);
  if (!isPrompt && turn.waitMs() > 0) return { state: 'drifted', reason: WAITS_FOR_TURN };
  const forgive = owed.enqueue(author, postCommands);
  try {
    followUps.keep(by, finding.changes);
    for (const change of finding.changes) {
      const made = await enforcer.make(change, by, type.name);
      if (made.is === 'refused') return { state: 'drifted', reason: made.reason };
      changes.push(made.id);
      followUps.keep(by, finding.changes.slice(changes.length));
    }
  } finally {
    if (changes.length === 0) forgive();
  }
  const left = await type.inspect(wanted, machine);
  if (left.differences.length > 0) return { state: 'error', reason: stillDiffers(left) };
  enforcer.ran(by, finding.changes);
  return runOwed(rule, keeping, changes);
}

/** The desired state may track the cluster, so only repeating the same content counts as a loop. */
export function authorOf({ version, wanted }: ResolvedRule, rule: string): ChangeAuthor {
  return { rule, version: `${version} ${digestOf(wanted)}` };
}

function interrupts(change: Change): boolean {
  return change.is === 'command' && change.interrupts === true;
}

function isThere(reason: string | undefined): reason is string {
  return reason !== undefined;
}

async function runOwed(
  { version }: ResolvedRule,
  { author, enforcer, owed }: ApplyContext,
  changes: string[],
): Promise<Verdict> {
  const reason = await owed.runSoon({ rule: author, version }, enforcer, changes);
  return { state: reason === '' ? 'fixed' : 'error', reason };
}

function digestOf(wanted: unknown): string {
  return createHash('sha256').update(JSON.stringify(wanted)).digest('hex');
}

function stillDiffers({ differences: [first] }: Finding): string {
  return `after remediation, ${first?.what} is still ${first?.found} instead of ${first?.expected}`;
}

export function outcome(state: RuleOutcome['state'], reason = ''): RuleOutcome {
  return { state, reason, differences: [], changes: [] };
}

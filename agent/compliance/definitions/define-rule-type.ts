import type { z } from 'zod';
import { printableText } from '@/agent/platform/lossless-text';
import { AppError } from '@/common/base/errors';
import type { Difference } from '@/common/compliance/compliance';
import type { MachineView } from '../inspection/machine-view';
import type { Change } from '../planning/change';
import type { CommandGuards } from '../planning/command-guards';
import type { Hold } from '../planning/rule-outcome';
import type { Claim } from './claims';
import type { RemovedAccess } from './removed-access';

/** How the host differs from a rule, and the changes that would remediate it. */
export interface Finding {
  /** Empty if compliant. */
  readonly differences: readonly Difference[];
  /** In execution order; empty if no remediation is known. */
  readonly changes: readonly Change[];
  /** Why there is no change for a difference. */
  readonly remark?: string;
  /** Why compliance cannot be proved although nothing differs. The rule is reported as unknown. */
  readonly doubt?: string;
  /** See `deferredFinding`. */
  readonly isDeferred?: true;
  /** See `heldFinding`. */
  readonly hold?: Required<Hold>;
  /** Renews what the inspection reads. An enforced rule runs it, but it is no remediation. */
  readonly preparation?: Change;
}

export interface RuleType<Parameters = unknown> {
  /** The type's name in pack files and of its source file, such as `file-rights`. */
  readonly name: string;
  /** Its name in the original OpsBro, if different. */
  readonly originalName?: string;
  /** The desired state, in one sentence. */
  readonly summary: string;
  /** What the agent observes before it reports a rule as compliant, for the reference. */
  readonly proof: string;
  /** Other types report an error on Windows. */
  readonly supportsWindows?: true;
  /** The documentation is generated from each parameter's description. */
  readonly parameters: z.ZodType<Parameters>;
  /** A path that the rule could not create if a directory with files were there. */
  reserves?(wanted: Parameters): string | undefined;
  /** What the rule manages. The plan applies neither of two rules whose claims contradict. */
  manages(wanted: Parameters): readonly Claim[];
  /** The parameters as the program spells them, so that claims match in any spelling. */
  normalise?(wanted: Parameters, machine: MachineView): Promise<Parameters>;
  /** The access that the rule ends, if any. */
  removes?(wanted: Parameters): RemovedAccess | undefined;
  /** The same object if it restores none of this access; `undefined` if nothing else remains. */
  withoutAccess?(wanted: Parameters, removed: RemovedAccess): Parameters | undefined;
  /**
   * Inspects the host read-only and proposes changes.
   * @throws {RejectedConfiguration} if the program that reads the configuration rejects it
   * @throws {AppError} if the state cannot be determined
   */
  inspect(wanted: Parameters, machine: MachineView, guards?: CommandGuards): Promise<Finding>;
}

/** Defines a rule type in one file: its parameters and its inspection. */
export function defineRuleType<Parameters>(type: RuleType<Parameters>): RuleType {
  // Callers of `inspect` have parsed the parameters with this schema.
  return {
    ...type,
    inspect: (wanted, machine, guards) =>
      machine.windows === undefined || type.supportsWindows
        ? type.inspect(wanted as Parameters, machine, guards).then(printableFinding)
        : Promise.reject(
            new AppError('INVALID', `${type.name} rules are not supported on Windows`),
          ),
  };
}

/** Evidence may quote bytes in another encoding, which a report cannot contain. */
function printableFinding({ differences, remark, ...rest }: Finding): Finding {
  return {
    ...rest,
    differences: differences.map((difference) => ({
      ...difference,
      what: printableText(difference.what),
      expected: printableText(difference.expected),
      found: printableText(difference.found),
    })),
    ...(remark === undefined ? {} : { remark: printableText(remark) }),
  };
}

/** A program rejects its configuration. If a remediation caused that, its files are restored. */
export class RejectedConfiguration extends AppError {
  constructor(message: string) {
    super('INVALID', message);
  }
}

export const COMPLIANT: Finding = { differences: [], changes: [] };

export const OVERRIDDEN = 'a line that this rule does not manage takes effect; edit it manually';

/** Drift that an operator has to remediate. */
export function manualFinding(differences: readonly Difference[], remark = OVERRIDDEN): Finding {
  return differences.length === 0 ? COMPLIANT : { differences, changes: [], remark };
}

/** Nothing is left to remediate, but the host could still differ. It blocks no other rule. */
export function doubtfulFinding(doubt: string): Finding {
  return { ...COMPLIANT, doubt };
}

/** The rule cannot be judged or remediated until something else happens. Changes are only shown. */
export function heldFinding(
  code: Hold['code'],
  state: 'unknown' | 'error',
  reason: string,
): Finding {
  return { ...COMPLIANT, hold: { code, state, reason } };
}

/** A doubt because the program that could verify something did not answer. */
export function unverifiedFinding(what: string, reason: string): Finding {
  return doubtfulFinding(`cannot verify ${what}: ${reason}`);
}

/**
 * Like `manualFinding`, if the rule's own work is complete but has no effect, as with a stopped
 * server. It blocks no other rule or command, because one of them may start that server.
 */
export function deferredFinding(differences: readonly Difference[], remark: string): Finding {
  return differences.length === 0
    ? COMPLIANT
    : { differences, changes: [], remark, isDeferred: true };
}

/** Marks the changes towards a desired state that was looked up; see `loopObjectOf`. */
export function withGoal(finding: Finding, goal: string): Finding {
  const changes = finding.changes.map((change) =>
    change.is === 'command' || change.is === 'download' ? { ...change, goal } : change,
  );
  return { ...finding, changes };
}

/** Combines the differences and changes of several findings. */
export function joinFindings(findings: readonly Finding[]): Finding {
  const open = findings.filter((each) => each.differences.length + each.changes.length > 0);
  const isDeferred = open.length > 0 && open.every((each) => each.isDeferred);
  const remark = findings.find(
    (each) => each.remark !== undefined && (each.isDeferred === true) === isDeferred,
  )?.remark;
  const doubt = findings.find((each) => each.doubt !== undefined)?.doubt;
  return {
    differences: findings.flatMap(({ differences }) => differences),
    changes: findings.flatMap(({ changes }) => changes),
    ...(remark === undefined ? {} : { remark }),
    ...(doubt === undefined ? {} : { doubt }),
    ...(isDeferred && { isDeferred }),
  };
}

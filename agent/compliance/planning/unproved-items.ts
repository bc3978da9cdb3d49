import { COMPLIANT, type Finding, joinFindings } from '../definitions/define-rule-type';
import type { RuleOutcome } from './rule-outcome';

/**
 * The items of a step that have nothing left to remediate, but lack effect or proof. They decide
 * what is reported, and do not steer the pass.
 */
export class UnprovedItems {
  readonly #findings = new Map<number, Finding>();

  get positions(): readonly number[] {
    return [...this.#findings.keys()];
  }

  /** Keeps a doubt or a deferred finding. @returns the finding for the pass */
  record(item: number, found: Finding): Finding {
    if (found.isDeferred) this.#findings.set(item, found);
    else if (found.doubt === undefined) this.#findings.delete(item);
    else this.#findings.set(item, { ...COMPLIANT, doubt: found.doubt });
    return found.isDeferred ? COMPLIANT : found;
  }

  /** After the last change of a pass, any difference has to wait for the next one. */
  review(item: number, found: Finding): void {
    this.record(item, found.differences.length > 0 ? { ...found, isDeferred: true } : found);
  }

  clear(): void {
    this.#findings.clear();
  }

  /** What operators see of a step that the pass counts as compliant. */
  reported(result: RuleOutcome): RuleOutcome {
    const { differences, remark = '', doubt } = joinFindings([...this.#findings.values()]);
    if (differences.length > 0)
      return { ...result, state: 'drifted', hold: 'manual', reason: remark, differences };
    return doubt === undefined
      ? result
      : { ...result, state: 'unknown', reason: doubt, differences };
  }
}

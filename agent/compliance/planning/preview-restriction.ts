import { type Finding, heldFinding } from '../definitions/define-rule-type';
import type { Unresolved } from '../definitions/resolve-rule';
import type { MachineView } from '../inspection/machine-view';
import { publicView } from '../inspection/public-view';
import type { CommandGuards } from './command-guards';
import { outcome } from './rule-outcome';
import type { Step } from './step';

/** Keeps the results of a preview independent of private files and secrets. */
export class PreviewRestriction {
  readonly #refused = new WeakSet<Step>();

  /** Whether the step is unknown, entirely or in part, because of this restriction. */
  hasRefused(step: Step): boolean {
    return this.#refused.has(step);
  }

  /** For reads that belong to no single rule. */
  view(machine: MachineView): MachineView {
    return publicView(machine, () => {});
  }

  /**
   * Replaces the desired state of a resolved step that uses a secret. Otherwise a contradiction
   * with another rule, or a validation error, could depend on the value.
   */
  withoutSecrets(step: Step): Unresolved | undefined {
    if (step.secrets.needed.size === 0) return undefined;
    return { result: outcome('unknown', this.#refuse(step, 'use a secret')) };
  }

  /** Inspects one item. After any refusal, its finding or error is discarded. */
  async inspect(
    step: Step,
    wanted: unknown,
    machine: MachineView,
    guards: CommandGuards,
  ): Promise<Finding> {
    const unknown = (what: string): Finding =>
      heldFinding('unknown', 'unknown', this.#refuse(step, what));
    if (machine.windows !== undefined) return unknown('inspect a Windows host');
    let refused: string | undefined;
    const view = publicView(machine, (what) => {
      refused ??= what;
    });
    // A draft could compare the output of a deployed probe with any text.
    const probe: CommandGuards['probe'] = async () => view.refuse('run a probe');
    try {
      const finding = await step.rule.type.inspect(wanted, view, { ...guards, probe });
      return refused === undefined ? finding : unknown(refused);
    } catch (error) {
      if (refused === undefined) throw error;
      return unknown(refused);
    }
  }

  #refuse(step: Step, what: string): string {
    this.#refused.add(step);
    return `a preview with the scope rules:preview may not ${what}`;
  }
}

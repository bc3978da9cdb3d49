import { z } from 'zod';
import { applicability } from '@/agent/monitoring/checks/applicability';
import { CheckContexts } from '@/agent/monitoring/checks/check-contexts';
import { CheckEntry } from '@/agent/monitoring/checks/check-entry';
import { compileCheck } from '@/agent/monitoring/checks/compiled-check';
import { createCheckRun } from '@/agent/monitoring/checks/run-check';
import { runItems } from '@/agent/monitoring/checks/run-items';
import type { Pack } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import type { EvaluationContext } from '@/common/expression/frame';
import { createLanguage } from '@/common/expression/function-table';
import { createProgram } from '@/common/expression/program';
import type { RootScope } from '@/common/expression/scope';
import { isTrue, Missing } from '@/common/expression/values';
import { newCheckLifecycle } from '@/common/monitoring/check-lifecycle';
import { resolveCheck } from '@/common/monitoring/evaluate-check';

type SurroundingsWith = (roots?: Readonly<Record<string, RootScope>>) => EvaluationContext;

const language = createLanguage();
const detectorForm = z.strictObject({
  summary: z.string(),
  if: z.string(),
  groups: z.array(z.string()),
  interval: z.string(),
});

/** Evaluates the checks and detectors of a pack against collector data. */
export function packVerdicts(pack: Pack, surroundings: SurroundingsWith) {
  const parameters = parameterScope(pack);
  return {
    /** `not for this machine`, or the state with its output: `critical: redis does not answer: …`. */
    async check(name: string): Promise<string> {
      const file = pack.files.checks.find((each) => each.name === name);
      if (file === undefined) throw new Error(`the pack ${pack.name} has no check ${name}`);
      const check = compileCheck(file, language);
      const groups = new Set(check.definition.group === null ? [] : [check.definition.group]);
      const selection = await applicability(check, surroundings({ parameters }), groups);
      if (!selection.applies) return 'not for this machine';
      if (selection.failure !== undefined) return `unknown: ${selection.failure.reason}`;
      if (check.items !== null) return verdictOfItems(check, parameters, surroundings);
      const { state, output } = await resolveCheck(check, (variables) =>
        surroundings({ parameters, variables }),
      );
      return `${state}: ${output}`;
    },

    /** All groups that its detectors assign. */
    async groups(): Promise<string[]> {
      const found = pack.files.detectors.map(async ({ document }) => {
        const { if: condition, groups } = detectorForm.parse(document);
        const value = await createProgram(condition, language).resolve(
          surroundings({ parameters }),
        );
        return !(value instanceof Missing) && isTrue(value) ? groups : [];
      });
      return (await Promise.all(found)).flat();
    },
  };
}

/** The first result of a check with items, without waiting for attempts. */
async function verdictOfItems(check, parameters: RootScope, surroundings: SurroundingsWith) {
  const at = { nowMs: 0, wallMs: 0 };
  const policy = { ...check.policy, attempts: 1, forMs: 0, delay: null };
  const entry = new CheckEntry(
    { ...check, policy },
    parameters,
    { life: newCheckLifecycle(at) },
    0,
  );
  const contexts = new CheckContexts({
    evaluator: { language, surroundings },
    groups: () => new Set(),
  });
  const run = createCheckRun({ clock: surroundings().clock });
  entry.take(await runItems(entry, check.items, { contexts, run, isMissing: () => false }), at);
  return `${entry.report.state}: ${entry.report.output}`;
}

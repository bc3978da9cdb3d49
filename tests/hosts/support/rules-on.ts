import type { RuleType } from '@/agent/compliance/definitions/define-rule-type';
import { FileWriter } from '@/agent/compliance/files/file-writer';
import {
  createMachineView,
  type MachineViewDeps,
} from '@/agent/compliance/inspection/machine-view';
import { approveChange } from '@/agent/compliance/inspection/packages/simulate-change';
import type { Change } from '@/agent/compliance/planning/change';
import { runProgram } from '@/tests/agent/compliance/run-program';

const COMMAND_MS = 120_000;

/**
 * Applies rules to a test host, accessing files from outside and running programs inside.
 * @returns a function that remediates a rule and returns the remaining drift
 */
export function rulesOn(root: string, run: MachineViewDeps['run']) {
  const view = createMachineView({ root, run });
  const writer = new FileWriter({ root, run: runProgram });
  const make = async (change: Change) => {
    if (change.is === 'unpack' || change.is === 'tree') throw new Error('the enforcer does that');
    if (change.is !== 'command') return void (await writer.apply(change, '.fresh'));
    await approveChange(change, run);
    const end = await run(change.words, COMMAND_MS);
    if (end.is === 'ended' && end.code === 0) return;
    throw new Error(`${change.words.join(' ')}: ${JSON.stringify(end)}`);
  };
  return async (type: RuleType, parameters: unknown) => {
    const wanted = type.parameters.parse(parameters);
    for (const change of (await type.inspect(wanted, view)).changes) await make(change);
    return (await type.inspect(wanted, view)).differences;
  };
}

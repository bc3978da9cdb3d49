import type { Finding } from '@/agent/compliance/definitions/define-rule-type';
import { runProgram } from './run-program';
import type { SmallMachine } from './small-machine';

export const isRoot = process.getuid?.() === 0;

/** Runs the rule's `useradd` and related commands on the test host's files. */
export async function runAccountTools(machine: SmallMachine, { changes }: Finding): Promise<void> {
  for (const change of changes) {
    if (change.is !== 'command') throw new Error('expected a command');
    const [program = '', ...words] = change.words;
    const end = await runProgram([program, '--prefix', machine.root, ...words]);
    if (end.is === 'failed' || end.code !== 0) throw new Error(JSON.stringify(end));
  }
}

import { join } from 'node:path';
import type { CommandResult, Machine } from '@/common/node/machine';

export interface RecordedMachine extends Machine {
  /** The executed command lines. */
  readonly commands: readonly string[];
}

/** A host with its files in a folder and stubbed programs. */
export function recordedMachine(
  folder: string,
  answer: (command: string) => Partial<CommandResult> = () => ({}),
): RecordedMachine {
  const commands: string[] = [];
  return {
    commands,
    path: (absolute) => join(folder, absolute),
    run(program, words) {
      const command = [program, ...words].join(' ').replaceAll(folder, '');
      commands.push(command);
      return Promise.resolve({ code: 0, output: '', ...answer(command) });
    },
  };
}

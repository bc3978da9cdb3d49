import type { Command } from 'commander';
import { AppError } from '@/common/base/errors';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, commandOf } from '../cli-tools';

/** `call`: invokes any API procedure, as shown under “Copy as” in the UI. */
export function addCallCommand(program: Command, tools: CliTools): void {
  commandOf(program, 'call <procedure> [input]', 'Call an API procedure with JSON input.').action(
    async (procedure: string, input: string | undefined, options: LocationOptions) => {
      if (!/^[a-z]+\.[a-zA-Z]+$/.test(procedure)) {
        throw new AppError(
          'INVALID',
          `Expected a procedure such as nodes.list; got ${JSON.stringify(procedure)}.`,
        );
      }
      const answer = await tools.client(options).call(procedure, inputOf(input));
      tools.out.json(answer ?? null);
    },
  );
}

/** @throws {AppError} INVALID for malformed JSON */
function inputOf(text: string | undefined): unknown {
  if (text === undefined) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    throw new AppError('INVALID', 'Expected JSON such as \'{"query":"web"}\' after the procedure.');
  }
}

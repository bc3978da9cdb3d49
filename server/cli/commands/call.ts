import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { defineCommand } from '../define-command';
import { SERVER_OPTIONS } from '../options';

export const CALL_COMMANDS = [
  defineCommand({
    path: 'call',
    summary: 'Call an API procedure with JSON input.',
    options: SERVER_OPTIONS,
    arguments: {
      procedure: z.string().describe('Procedure, such as nodes.list.'),
      input: z.string().optional().describe('Input as JSON.'),
    },
    async run({ options, arguments: { procedure, input }, ...tools }) {
      if (!/^[a-zA-Z]+\.[a-zA-Z]+$/.test(procedure)) {
        throw new AppError(
          'INVALID',
          `Expected a procedure such as nodes.list; got ${JSON.stringify(procedure)}.`,
        );
      }
      const answer = await tools.client(options).call(procedure, inputOf(input));
      tools.out.json(answer ?? null);
    },
  }),
];

/** @throws {AppError} INVALID for malformed JSON */
function inputOf(text: string | undefined): unknown {
  if (text === undefined) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    throw new AppError('INVALID', 'Expected JSON such as \'{"query":"web"}\' after the procedure.');
  }
}

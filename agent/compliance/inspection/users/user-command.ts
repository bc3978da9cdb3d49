import type { CommandChange } from '../../planning/change';

/** Long enough to stop a session or delete a home directory. */
const COMMAND_MS = 300_000;

export function userCommand(name: string, words: readonly string[], effect = ''): CommandChange {
  const object = `user ${name}`;
  return { is: 'command', object, words, timeoutMs: COMMAND_MS, ...(effect && { effect }) };
}

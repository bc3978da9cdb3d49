import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';

/**
 * Reads a line from the terminal.
 * @returns an empty text after Ctrl+C or Ctrl+D
 */
export function prompt(question: string, { isSecret = false } = {}): Promise<string> {
  const { stdin, stderr } = process;
  const output = isSecret ? new Writable({ write: (_chunk, _encoding, done) => done() }) : stderr;
  const lines = createInterface({ input: stdin, output, terminal: true });
  if (isSecret) stderr.write(question);
  return new Promise<string>((resolve) => {
    lines.once('close', () => resolve('')).question(question, resolve);
  }).finally(() => {
    lines.close();
    if (isSecret) stderr.write('\n');
  });
}

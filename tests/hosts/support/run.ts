import { spawn } from 'node:child_process';

export interface Ran {
  readonly code: number;
  /** Interleaved stdout and stderr. */
  readonly output: string;
}

const RUN_MS_MAX = 600_000;

/** Runs a local program to completion. */
export function run(
  program: string,
  words: readonly string[],
  input = '',
  signal = AbortSignal.timeout(RUN_MS_MAX),
): Promise<Ran> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, words, { signal });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output += text;
      });
    }
    child.on('error', reject);
    child.on('close', (code) => resolve({ code: code ?? 1, output }));
    child.stdin.on('error', () => undefined);
    child.stdin.end(input);
  });
}

/** @throws {Error} with the program's output if it fails */
export async function must(program: string, ...words: readonly string[]): Promise<string> {
  const { code, output } = await run(program, words);
  if (code !== 0) throw new Error(`${program} ${words.join(' ')}: code ${code}\n${output}`);
  return output;
}

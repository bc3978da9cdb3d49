import { spawn } from 'node:child_process';
import { type CommandResult, SYSTEM_ENVIRONMENT } from '@/common/node/machine';

/**
 * Runs a program without a time limit.
 * @param options `fd` becomes its file descriptor 3
 */
export function runToEnd(
  program: string,
  words: readonly string[],
  { input = '', fd }: { readonly input?: string; readonly fd?: number } = {},
): Promise<CommandResult> {
  return new Promise((resolve) => {
    let output = '';
    const child = spawn(program, words, {
      stdio: ['pipe', 'pipe', 'pipe', fd ?? 'ignore'],
      env: SYSTEM_ENVIRONMENT,
      cwd: '/',
    });
    for (const stream of [child.stdout, child.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => {
        output += text;
      });
    }
    // The exit code reports a program that ends before it has read its input.
    child.stdin?.on('error', () => undefined).end(input);
    child.on('error', (error) => resolve({ code: 127, output: error.message }));
    child.on('close', (code) => resolve({ code: code ?? 1, output: lastLines(output) }));
  });
}

/** The end of a program's output, as one line. */
export function lastLines(output: string): string {
  return output
    .trim()
    .split(/\s*\n\s*/)
    .slice(-4)
    .join('; ')
    .slice(-500);
}

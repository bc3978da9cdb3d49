import { type ExecFileOptions, execFile } from 'node:child_process';
import { chmodSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** Runs a program and returns its standard output. Rejects on a non-zero exit code. */
export async function exec(
  program: string,
  args: readonly string[],
  options: ExecFileOptions = {},
  input = '',
): Promise<string> {
  const running = promisify(execFile)(program, args, { ...options, encoding: 'utf8' });
  // The program may exit without reading its input.
  running.child.stdin?.on('error', () => undefined).end(input);
  return (await running).stdout.trim();
}

/** An empty directory that other users can enter. */
export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-package-'));
  chmodSync(directory, 0o755);
  return directory;
}

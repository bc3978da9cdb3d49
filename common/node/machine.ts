import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { AppError } from '@/common/base/errors';

/** File system and service manager access for installing a service. */
export interface Machine {
  /** Resolves a host path. Tests map it into a directory. */
  path(absolute: string): string;
  /** Runs a program to completion. A missing program exits with code 127. */
  run(program: string, words: readonly string[]): Promise<CommandResult>;
}

export interface CommandResult {
  readonly code: number;
  /** Combined stdout and stderr, trimmed. */
  readonly output: string;
}

const OUTPUT_LENGTH_MAX = 4_000;
const NOT_FOUND = 127;
/** The caller's environment is not passed to the service. */
export const SYSTEM_ENVIRONMENT = {
  PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  LC_ALL: 'C',
  NODE_ENV: 'production',
} as const;
/** `systemctl restart` waits for the old process, which has ten seconds. */
const RUN_MS_MAX = 60_000;

export function systemMachine(root = '/'): Machine {
  return { path: (absolute) => join(root, absolute), run };
}

function run(program: string, words: readonly string[]): Promise<CommandResult> {
  return new Promise((resolve) => {
    let output = '';
    const child = spawn(program, words, {
      stdio: ['ignore', 'pipe', 'pipe'],
      signal: AbortSignal.timeout(RUN_MS_MAX),
      env: SYSTEM_ENVIRONMENT,
    });
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output = (output + text).slice(-OUTPUT_LENGTH_MAX);
      });
    }
    child.on('error', (error) => resolve({ code: NOT_FOUND, output: error.message }));
    child.on('close', (code) => resolve({ code: code ?? 1, output: output.trim() }));
  });
}

/**
 * Runs a program that must succeed.
 * @throws {AppError} INVALID with the command and its output
 */
export async function runOrThrow(
  machine: Machine,
  program: string,
  ...words: readonly string[]
): Promise<void> {
  const { code, output } = await machine.run(program, words);
  if (code === 0) return;
  const detail = output === '' ? '' : `: ${output}`;
  throw new AppError(
    'INVALID',
    `"${[program, ...words].join(' ')}" ended with code ${code}${detail}`,
  );
}

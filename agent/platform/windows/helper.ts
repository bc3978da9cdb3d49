import { spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { AppError } from '@/common/base/errors';
import type { PluginExit } from '../plugin-process';

/** Built from `helper.c`. The MSI installs it beside Node. */
export const HELPER: string = join(dirname(process.execPath), 'opsbro-helper.exe');

export type RunProgram = (words: readonly string[]) => Promise<PluginExit>;

/** For startup and commands, which may block. @throws {AppError} INVALID */
export function callHelper(...words: readonly string[]): string {
  const { error, status, stdout, stderr } = spawnSync(HELPER, words, {
    encoding: 'utf8',
    windowsHide: true,
  });
  if (error !== undefined) {
    throw new AppError('INVALID', `Failed to run ${HELPER}. Install the agent from its MSI.`, {
      cause: error,
    });
  }
  if (status !== 0) throw new AppError('INVALID', `${stderr}.`);
  return stdout;
}

/** @throws {AppError} INVALID */
export async function askHelper(run: RunProgram, ...words: readonly string[]): Promise<string> {
  const exit = await run([HELPER, ...words]);
  if (exit.is === 'ended' && exit.code === 0) return exit.stdout;
  const reason = exit.is === 'failed' ? exit.reason : exit.stderr;
  throw new AppError('INVALID', `opsbro-helper ${words[0]} failed: ${reason}`);
}

/** @throws {AppError} INVALID for a truncated list */
export function helperRows(output: string): string[][] {
  const lines = output.trimEnd().split('\n');
  if (lines.pop() !== 'end')
    throw new AppError('INVALID', 'opsbro-helper returned an incomplete list');
  return lines.map((line) => line.split('\t'));
}

import type { PluginExit } from '@/agent/platform/plugin-process';
import { AppError } from '@/common/base/errors';
import type { FileWriter } from '../files/file-writer';
import { launchOf } from '../inspection/command-launch';
import { type CommandChange, TARGET } from '../planning/change';
import type { RunDetached } from './detached-program';

export interface RunCommandDeps {
  readonly run: RunDetached;
  readonly writer: Pick<FileWriter, 'within'>;
}

/** Enough program output to show the cause of a failure. */
const OUTPUT_LENGTH_MAX = 500;
const NOT_FOUND = 127;
/** BusyBox has none of them. */
const ACCOUNT_TOOL = /^(?:user(?:add|mod|del)|group(?:add|mod))$/;

/**
 * Runs a change's command.
 * @throws {AppError} INVALID with its output if it fails
 */
export async function runCommand(
  { words, context, target, timeoutMs, okCodes = [], isFollowUp = false }: CommandChange,
  { run, writer }: RunCommandDeps,
): Promise<void> {
  const runAt = (path: string) =>
    run(
      words.map((word) => (word === TARGET ? path : word)),
      timeoutMs,
    );
  const launch = context && launchOf(words, context);
  const options = { waitsForPrevious: isFollowUp, environment: launch?.environment };
  const end =
    target === undefined
      ? await run(launch?.words ?? words, timeoutMs, options)
      : await writer.within(target, runAt);
  if (end.is === 'ended' && (okCodes === 'any' || [0, ...okCodes].includes(end.code))) return;
  const output = end.is === 'failed' ? end.reason : end.stderr.trim() || end.stdout.trim();
  const how = end.is === 'failed' ? 'failed' : `exited with code ${end.code}`;
  const detail = output && `: ${output.slice(-OUTPUT_LENGTH_MAX)}`;
  throw new AppError('INVALID', `${words.join(' ')} ${how}${detail}${adviceOf(words, end)}`);
}

function adviceOf([program = '']: readonly string[], end: PluginExit): string {
  const isMissing = end.is === 'failed' ? end.reason.includes('ENOENT') : end.code === NOT_FOUND;
  return isMissing && ACCOUNT_TOOL.test(program)
    ? '; install the shadow tools, on Alpine with "apk add shadow"'
    : '';
}

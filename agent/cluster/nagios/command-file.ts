import { closeSync, constants, openSync, writeSync } from 'node:fs';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { hasErrno } from '@/common/node/atomic-file';

const FLAGS = constants.O_WRONLY | constants.O_APPEND | constants.O_NONBLOCK | constants.O_NOFOLLOW;
const RETRY_MS = 20;
const BLOCKED_MS_MAX = 5_000;

/**
 * Writes external commands to the named pipe without blocking the agent. Each line is shorter than
 * PIPE_BUF, so it cannot interleave with those of other writers.
 * @throws {AppError} UNREACHABLE if the monitoring daemon is not reading
 */
export async function submitCommands(
  path: string,
  commands: readonly string[],
  clock: Clock,
): Promise<void> {
  const notReading = (cause: unknown) =>
    new AppError(
      'UNREACHABLE',
      `No process reads ${path}. Start the monitoring daemon with check_external_commands=1, or correct nagios.commandFile.`,
      { cause },
    );
  let fd: number | undefined;
  try {
    fd = openSync(path, FLAGS);
    const seconds = Math.floor(clock.wallMs() / 1_000);
    for (const command of commands) await writeLine(fd, `[${seconds}] ${command}\n`, clock);
  } catch (error) {
    throw hasErrno(error, 'ENOENT', 'ENXIO', 'EPIPE', 'EAGAIN') ? notReading(error) : error;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

async function writeLine(fd: number, line: string, clock: Clock): Promise<void> {
  const deadlineMs = clock.nowMs() + BLOCKED_MS_MAX;
  for (;;) {
    try {
      writeSync(fd, line);
      return;
    } catch (error) {
      if (!hasErrno(error, 'EAGAIN') || clock.nowMs() > deadlineMs) throw error;
      await new Promise<void>((resolve) => clock.after(RETRY_MS, resolve));
    }
  }
}

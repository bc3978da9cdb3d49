import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { z } from 'zod';
import type { Host } from '@/agent/collectors/host';

export const UNKNOWN_CAUSE = 'the cause is unknown';

/** See https://nodejs.org/api/report.html. */
const fatalReport = z.object({ header: z.object({ trigger: z.string() }) });

/** @returns the cause in Node's report of a fatal error; `undefined` without a complete report */
export function causeInFatalReport(path: string): string | undefined {
  try {
    const { header } = fatalReport.parse(JSON.parse(readFileSync(path, 'utf8')));
    return header.trigger === 'OOMError'
      ? 'it ran out of heap memory'
      : 'Node.js had a fatal error';
  } catch {
    return undefined;
  }
}

/** An error's message may quote a secret, so only its type and code leave the host. */
export function causeOfException(error: unknown): string {
  const { name, code }: Partial<NodeJS.ErrnoException> = error instanceof Error ? error : {};
  const words = [name, code].filter((word) => typeof word === 'string' && /^\w{1,40}$/.test(word));
  return `it had an internal error${words.length === 0 ? '' : ` (${words.join(' ')})`}`;
}

/** "Unit process exited" and "A process of unit has been killed by the OOM killer" in systemd's catalog. */
const PROCESS_EXITED = '98e322203f7a4ed290d09fe03c09fe15';
const OUT_OF_MEMORY = 'fe6faa94e7774663a0da52717891d8ef';
const JOURNAL_TIMEOUT_MS = 3_000;

/**
 * Only the service manager sees a fatal signal.
 * @param invocationId systemd's ID of the run that ended
 * @returns `undefined` if the journal has no exit of that run, or cannot be read
 */
export async function causeInJournal(
  host: Pick<Host, 'run'>,
  invocationId: string,
): Promise<string | undefined> {
  const exit = await host.run(
    [
      ...['journalctl', '--quiet', '--output=export'],
      '--output-fields=MESSAGE_ID,COMMAND,EXIT_CODE,EXIT_STATUS',
      ...['_PID=1', `INVOCATION_ID=${invocationId}`],
      ...[`MESSAGE_ID=${PROCESS_EXITED}`, `MESSAGE_ID=${OUT_OF_MEMORY}`],
    ],
    { timeoutMs: JOURNAL_TIMEOUT_MS, signal: AbortSignal.timeout(JOURNAL_TIMEOUT_MS) },
  );
  const entries = 'stdout' in exit ? exit.stdout.split('\n\n') : [];
  const ended = entries.find((entry) => fieldOf(entry, 'COMMAND') === 'ExecStart');
  if (ended === undefined) return undefined;
  const status = Number(fieldOf(ended, 'EXIT_STATUS'));
  if (fieldOf(ended, 'EXIT_CODE') === 'exited') return `it exited with code ${status}`;
  const isOutOfMemory = entries.some(
    (entry) => fieldOf(entry, 'MESSAGE_ID') === OUT_OF_MEMORY && areSimultaneous(entry, ended),
  );
  if (status === constants.signals.SIGKILL && isOutOfMemory)
    return 'the kernel killed it for lack of memory';
  const signal = Object.entries(constants.signals).find(([, number]) => number === status)?.[0];
  return `it was killed by ${signal ?? `signal ${status}`}`;
}

const SIMULTANEOUS_MICROSECONDS = 5_000_000;

/** The service outlives an earlier OOM kill of one of its child processes. */
function areSimultaneous(left: string, right: string): boolean {
  const timeOf = (entry: string): number => Number(fieldOf(entry, '__MONOTONIC_TIMESTAMP'));
  return Math.abs(timeOf(left) - timeOf(right)) < SIMULTANEOUS_MICROSECONDS;
}

function fieldOf(entry: string, key: string): string | undefined {
  return new RegExp(`^${key}=(.*)$`, 'm').exec(entry)?.[1];
}

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { hasEarlierHeapLimit, withCurrentHeapLimit } from '@/agent/heap-limit';
import { environmentVariables, RELAUNCHED_VARIABLE } from '@/agent/platform/env';
import { isWindows } from '@/common/node/is-windows';
import { programStart } from './service/program-start';

/** A terminal sends SIGINT to both processes, and a second one would end the agent at once. */
const FORWARDED_SIGNALS = [
  ['SIGTERM', 'SIGTERM'],
  ['SIGINT', 'SIGTERM'],
  ['SIGHUP', 'SIGHUP'],
] as const;

/** Whether a service of a version before 0.5.0 started this process. Windows services are always updated. */
export function needsRelaunch(): boolean {
  const options = [environmentVariables().NODE_OPTIONS, ...process.execArgv];
  return !isWindows && hasEarlierHeapLimit(options.join(' '));
}

/**
 * Repeats this command line in a child process with the current heap limit, which V8 accepts only
 * at its start. This process remains the service's main process, and ends as the child does.
 * @returns the child's exit code
 */
export async function relaunch(): Promise<number> {
  const { execPath, script } = programStart();
  const variables = environmentVariables();
  const program =
    script === undefined ? [] : [...process.execArgv.map(withCurrentHeapLimit), script];
  const env = {
    ...variables,
    NODE_OPTIONS: variables.NODE_OPTIONS && withCurrentHeapLimit(variables.NODE_OPTIONS),
    [RELAUNCHED_VARIABLE]: '1',
  } as unknown as NodeJS.ProcessEnv;
  // The agent stops when the IPC channel closes, so it does not outlive a killed parent.
  const child = spawn(execPath, [...program, ...process.argv.slice(2)], {
    env,
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
  });
  for (const [received, sent] of FORWARDED_SIGNALS) process.on(received, () => child.kill(sent));
  process.once('disconnect', () => child.kill('SIGTERM'));
  process.channel?.unref();
  await once(child, 'exit');
  const { exitCode, signalCode } = child;
  if (signalCode === null) return exitCode ?? 1;
  // The next agent reads the cause of a crash from the service manager's journal.
  process.removeAllListeners(signalCode);
  process.kill(process.pid, signalCode);
  return 128 + constants.signals[signalCode];
}

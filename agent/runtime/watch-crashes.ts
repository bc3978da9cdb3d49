import { uptime } from 'node:os';
import { environmentVariables } from '@/agent/platform/env';
import { CrashLog, type CrashLogDeps, FATAL_REPORT_FILE } from './crash-log';

/** Opens the crash log, and has this process record its own fatal errors there. */
export async function watchCrashes(
  deps: Omit<CrashLogDeps, 'bootedMs' | 'invocationId'>,
): Promise<CrashLog> {
  const { clock, dataDirectory } = deps;
  const crashLog = new CrashLog({
    ...deps,
    bootedMs: clock.wallMs() - uptime() * 1_000,
    invocationId: environmentVariables().INVOCATION_ID,
  });
  await crashLog.begin();
  // No JavaScript runs once the heap is exhausted.
  Object.assign(process.report, {
    directory: dataDirectory,
    filename: FATAL_REPORT_FILE,
    // Otherwise Node.js looks up the name of each socket's address.
    excludeNetwork: true,
    reportOnFatalError: true,
  });
  process.on('uncaughtExceptionMonitor', (error) => crashLog.noteException(error));
  return crashLog;
}

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { detachedCommand } from '@/agent/platform/detached-command';
import type { PluginCall, PluginExit } from '@/agent/platform/plugin-process';
import { isWindows } from '@/common/node/is-windows';

type RunProgram = (
  words: readonly string[],
  timeoutMs: number,
  options?: Pick<PluginCall, 'environment'>,
) => Promise<PluginExit>;

export type RunDetached = (
  words: readonly string[],
  timeoutMs: number,
  /** By default, a program that the previous agent is still running fails. */
  options?: { readonly waitsForPrevious: boolean } & Pick<PluginCall, 'environment'>,
) => Promise<PluginExit>;

export interface DetachedProgramDeps {
  readonly run: RunProgram;
  /** Holds the locks and pipes of running programs. */
  readonly directory: string;
  /** The agent is a systemd service, so systemd kills its child processes when it stops. */
  readonly isService: boolean;
}

const WATCHDOG_DELAY_MS_MAX = 10_000;

/** The lock stops the next agent from running the same program concurrently. */
const SCRIPT = `own=$1; shift
exec 9>"$own.lock"
flock -n 9
if [ $? = 1 ]; then echo 'a command started by the previous agent process is still running' >&2; exit 75; fi
(exec "$@" 9>&- >&2)
code=$?
rm -f -- "$own.lock"
exit $code`;

/**
 * Runs host-changing programs to completion even if the agent exits, because an interrupted package
 * manager causes damage. All output is returned as `stderr`.
 */
export function detachedPrograms({ run, directory, isService }: DetachedProgramDeps): RunDetached {
  // Windows has no sh, and its rules only make short calls to the helper.
  if (isWindows) return run;
  const running = new Map<string, Promise<PluginExit>>();
  return async (words, timeoutMs, options) => {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const name = createHash('sha256').update(JSON.stringify(words)).digest('hex');
    // A rule and a generator may want the same reload at once.
    while (running.has(name)) await running.get(name);
    const own = join(directory, name);
    const started = detachedCommand(['sh', '-c', SCRIPT, 'sh', own, ...words], {
      pipes: own,
      // A running agent kills the program before this.
      killAfterMs: timeoutMs + 1_000,
      isService,
    });
    const start = async (): Promise<PluginExit> => {
      // The watchdog of the previous run kills it within this time.
      if (options?.waitsForPrevious && existsSync(`${own}.lock`))
        await run(['flock', `${own}.lock`, 'true'], timeoutMs + WATCHDOG_DELAY_MS_MAX);
      return run(started, timeoutMs, { environment: options?.environment });
    };
    const end = start().finally(() => running.delete(name));
    running.set(name, end);
    return end;
  };
}

import { createHash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { PluginExit } from '@/agent/platform/plugin-process';
import { isWindows } from '@/common/node/is-windows';

type RunProgram = (words: readonly string[], timeoutMs: number) => Promise<PluginExit>;

export interface DetachedProgramDeps {
  readonly run: RunProgram;
  /** Holds the locks and pipes of running programs. */
  readonly directory: string;
  /** The agent is a systemd service, so systemd kills its child processes when it stops. */
  readonly isService: boolean;
}

/**
 * A wrapper that also works after the agent exits. The lock stops the next agent from running the
 * same program concurrently. Output is forwarded, then discarded once there is no reader: the
 * agent's pipe would kill the program, and a file could fill the disk. Created files are
 * world-readable, unlike the agent's own. The shell does not interpret the arguments.
 */
const SCRIPT = `own=$1; shift
exec 9>"$own.lock"
flock -n 9
if [ $? = 1 ]; then echo 'a command started by the previous agent process is still running' >&2; exit 75; fi
rm -f -- "$own.pipe"; mkfifo -- "$own.pipe" || exit
(exec 9>&- <"$own.pipe" >&2; cat; exec cat >/dev/null) &
(exec 9>&- >"$own.pipe" 2>&1; umask 022; exec "$@")
code=$?
rm -f -- "$own.pipe" "$own.lock"
exit $code`;
const SCOPE = ['systemd-run', '--scope', '--quiet', '--collect', '--'];

/**
 * Runs host-changing programs to completion even if the agent exits, because an interrupted package
 * manager causes damage. All output is returned as `stderr`.
 */
export function detachedPrograms({ run, directory, isService }: DetachedProgramDeps): RunProgram {
  // Windows has no sh, and its rules only make short calls to the helper.
  if (isWindows) return run;
  const running = new Map<string, Promise<PluginExit>>();
  return async (words, timeoutMs) => {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const name = createHash('sha256').update(JSON.stringify(words)).digest('hex');
    // A rule and a generator may want the same reload at once.
    while (running.has(name)) await running.get(name);
    // A running agent kills the program before this timeout.
    const limit = ['timeout', '-s', 'KILL', String(Math.ceil(timeoutMs / 1_000) + 1)];
    const shell = ['sh', '-c', SCRIPT, 'sh', join(directory, name)];
    const started = [...(isService ? SCOPE : []), ...limit, ...shell, ...words];
    const end = run(started, timeoutMs).finally(() => running.delete(name));
    running.set(name, end);
    return end;
  };
}

import { createHash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { PluginExit } from '@/agent/platform/plugin-process';
import { isWindows } from '@/common/node/is-windows';

type RunProgram = (words: readonly string[], timeoutMs: number) => Promise<PluginExit>;

export interface DetachedProgramDeps {
  readonly run: RunProgram;
  /** Where their locks and pipes are while they run. */
  readonly directory: string;
  /** The agent is a service of systemd, which ends all that is in it with the agent. */
  readonly isService: boolean;
}

/**
 * What has to hold without an agent, too. The lock keeps the next agent from starting the same program
 * beside this one. What it says is handed on, and thrown away once nobody listens: the agent's own pipe
 * would end it then, and a file could fill the disk. What it makes is for others to read, unlike the
 * agent's own files. The shell reads none of its words.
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
    // An agent that is still there has ended it by then.
    const limit = ['timeout', '-s', 'KILL', String(Math.ceil(timeoutMs / 1_000) + 1)];
    const shell = ['sh', '-c', SCRIPT, 'sh', join(directory, name)];
    const started = [...(isService ? SCOPE : []), ...limit, ...shell, ...words];
    const end = run(started, timeoutMs).finally(() => running.delete(name));
    running.set(name, end);
    return end;
  };
}

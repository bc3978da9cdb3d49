import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isSea } from 'node:sea';
import { findAgentService } from '@/agent/platform/agent-service';
import { runtimeCommand } from '@/agent/platform/own-command';
import { runPlugin } from '@/agent/platform/plugin-process';
import { shellQuote } from '@/agent/platform/shell-quote';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { storable } from '@/common/base/text';
import { PATCH_LIMITS } from '@/common/fleet/patch';

export interface JobState {
  /** `absent`: it has not started, or the host has rebooted. `lost`: it died without an exit code. */
  readonly is: 'absent' | 'running' | 'finished' | 'lost';
  readonly stdout: string;
  /** The end of its standard error. */
  readonly log: string;
}

/** Runs programs that outlive the agent, outside its sandbox. */
export interface JobLauncher {
  /** @throws {AppError} if it cannot be started */
  start(id: string, words: readonly string[]): Promise<void>;
  state(id: string): JobState;
  /** The name of a running package manager, whoever started it. */
  busyProgram(): string | undefined;
}

export interface JobLauncherDeps {
  readonly clock: Clock;
  /** Holds the start script. */
  readonly directory: string;
  /** Holds the last job's output. It is in memory, so that a full disk cannot hide a result. */
  readonly runDirectory?: string;
}

const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const PACKAGE_MANAGERS = /^(?:apt|apt-get|aptitude|dpkg|dnf|dnf5|dnf-3|dnf-automatic|yum|rpm)$/;

/**
 * A stop signals only the script, which waits for its program, so a shutdown waits too. needrestart
 * cannot restart the unit, and the unit is not monitored as a service.
 */
const UNIT = [
  ...['--quiet', '--collect', '--slice=opsbro.slice', '--description=OpsBro update'],
  ...['KillMode=process', 'TimeoutStopSec=infinity', 'RefuseManualStop=yes'].flatMap((one) => [
    '-p',
    one,
  ]),
];

/** The command line that runs this agent's own program. */
export function opsbroCommand(...words: readonly string[]): string[] {
  return [
    ...runtimeCommand(process.execPath),
    ...(isSea() ? [] : [process.argv[1] ?? '']),
    ...words,
  ];
}

export function createJobLauncher(deps: JobLauncherDeps): JobLauncher {
  const { clock, directory, runDirectory = '/run/opsbro-update' } = deps;
  const read = (id: string, name: string) => textOrEmpty(join(runDirectory, id, name));
  return {
    async start(id, words) {
      const own = shellQuote(join(runDirectory, id));
      const script = join(directory, 'job.sh');
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      rmSync(script, { force: true });
      const text = `trap : TERM HUP INT
umask 077
rm -rf ${shellQuote(runDirectory)}
mkdir -p ${own} && cd ${own} || exit
echo $$ >pid
(cd / && umask 022 && exec ${words.map(shellQuote).join(' ')}) </dev/null >stdout 2>log
echo $? >exit
`;
      writeFileSync(script, text, { mode: 0o600 });
      await launch(id, ['/bin/sh', script, id], clock);
    },

    state(id) {
      const pid = read(id, 'pid').trim();
      // Read before the exit code, so that a job that ends in between is not taken for lost.
      const isRunning = pid !== '' && textOrEmpty(`/proc/${pid}/cmdline`).includes(id);
      const hasEnded = read(id, 'exit') !== '';
      const log = storable(read(id, 'log').slice(-PATCH_LIMITS.outputLength));
      const unfinished = pid === '' ? 'absent' : 'lost';
      const is = hasEnded ? 'finished' : isRunning ? 'running' : unfinished;
      return { is, stdout: read(id, 'stdout'), log };
    },

    busyProgram: () =>
      (existsSync('/proc') ? readdirSync('/proc') : [])
        .filter((name) => /^\d+$/.test(name))
        .map((pid) => textOrEmpty(`/proc/${pid}/comm`).trim())
        .find((name) => PACKAGE_MANAGERS.test(name)),
  };
}

async function launch(id: string, words: readonly string[], clock: Clock): Promise<void> {
  if (findAgentService() === 'none') {
    const [program = '', ...rest] = words;
    const child = spawn(program, rest, { stdio: 'ignore', detached: true });
    await once(child, 'spawn');
    child.unref();
    return;
  }
  const { signal } = new AbortController();
  const start = ['systemd-run', `--unit=opsbro-update-${id}`, ...UNIT, ...words];
  const exit = await runPlugin(
    { words: start, timeoutMs: 30_000, searchPath: PATH, signal },
    clock,
  );
  if (exit.is !== 'failed' && exit.code === 0) return;
  const reason = exit.is === 'failed' ? exit.reason : exit.stderr.trim();
  throw new AppError('CONFLICT', `Cannot start the update: ${reason}`);
}

function textOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { z } from 'zod';
import { JOB_NAME_LENGTH_MAX } from '@/agent/cluster/raft/job-claims';
import { LOCK_LIMITS, lockName } from '@/agent/cluster/raft/lock-table';
import { environmentVariables } from '@/agent/platform/env';
import { signalGroup } from '@/agent/platform/process-group';
import { spawnFailure } from '@/agent/platform/spawn-failure';
import { portableSchedule, scheduleError } from '@/common/base/crontab';
import { AppError } from '@/common/base/errors';
import { commandWords } from '@/common/fleet/exec';
import { type Claim, claimPeriod } from '../claim-period';
import { countOption } from '../count-option';
import { type CommandTools, defineCommand, type ExitCode } from '../define-command';
import { HeldLock } from '../held-lock';
import { recordRun } from '../record-run';
import { timeoutOption } from '../timeout-option';
import { UsageError } from '../usage-error';

/** EX_TEMPFAIL: the lock was not acquired, or was lost. */
const EXIT_NO_LOCK = 75;
const FORWARDED = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** Job control would stop the renewals but not the command, which has its own session. */
const SUSPENDING = ['SIGTSTP', 'SIGTTIN', 'SIGTTOU'] as const;

export default defineCommand({
  path: 'lock',
  summary: 'Run a command while holding a lock of this zone. Exits 75 without the lock.',
  options: {
    limit: countOption(LOCK_LIMITS.limit).default(1).describe('Holders at a time. Default: 1.'),
    ttl: timeoutOption(15_000).describe('Lease duration, from 3s to 60s. Default: 15s.'),
    timeout: timeoutOption(600_000).describe('Time to wait for the lock. Default: 10m.'),
    oncePer: z
      .string()
      .transform(portableSchedule)
      .optional()
      .describe(
        'Cron schedule, such as @daily. Only the first caller in each period runs the command.',
      ),
  },
  arguments: {
    name: lockName.describe('Lock name.'),
    command: z.array(z.string()).min(1).describe('Program and arguments, after --.'),
  },
  async run({
    options: { limit, ttl, timeout, oncePer, data },
    arguments: { name, command },
    agent,
    out,
  }) {
    if (ttl < LOCK_LIMITS.ttlMsMin || ttl > LOCK_LIMITS.ttlMsMax) {
      throw new UsageError('--ttl: expected 3s to 60s.');
    }
    const words = command.length === 1 ? commandWords(command[0] ?? '') : command;
    if (words[0] === '') throw new UsageError('command: expected the program first.');
    if (oncePer !== undefined) {
      requireJob(name, oncePer, limit);
      const period = { job: name, schedule: oncePer, timeoutMs: timeout, dataDirectory: data };
      return runClaimed(await claimPeriod(agent, period), words, timeout, { agent, out });
    }
    const lock = new HeldLock((await agent()).modules, { name, limit, ttlMs: Math.round(ttl) });
    const token = await lock.acquire(timeout, (reason) => out.progress(`Waiting: ${reason}`));
    if (typeof token === 'string') {
      out.error(`Cannot acquire ${name}: ${token}.`);
      return EXIT_NO_LOCK as ExitCode;
    }
    out.write('');
    const refuseSuspension = (signal: NodeJS.Signals) => {
      if (signal === 'SIGTSTP') out.error(`Cannot suspend while holding ${name}. Use Ctrl-C.`);
    };
    for (const signal of SUSPENDING) process.on(signal, refuseSuspension);
    try {
      const code = await runLocked(words, lock, { OPSBRO_LOCK_TOKEN: String(token) });
      if (code === undefined) out.error(`Lost the lock ${name}. The command was terminated.`);
      return (code ?? EXIT_NO_LOCK) as ExitCode;
    } finally {
      await lock.release();
      for (const signal of SUSPENDING) process.off(signal, refuseSuspension);
    }
  },
});

function requireJob(name: string, schedule: string, limit: number): void {
  const error = schedule === '@reboot' ? '@reboot has no period' : scheduleError(schedule);
  if (error !== undefined) throw new UsageError(`--once-per: ${error}.`);
  if (limit !== 1) throw new UsageError('Specify either --once-per or --limit.');
  if (name.length > JOB_NAME_LENGTH_MAX)
    throw new UsageError(
      `name: expected at most ${JOB_NAME_LENGTH_MAX} characters with --once-per.`,
    );
}

/** A claim needs no renewal, so the command outlasts an agent restart or a lost quorum. */
async function runClaimed(
  claim: Claim,
  words: readonly string[],
  timeoutMs: number,
  { agent, out }: Pick<CommandTools, 'agent' | 'out'>,
): Promise<ExitCode> {
  if (claim.is === 'held')
    return (await recordRun(agent, claim.request, timeoutMs, () =>
      runLocked(words, undefined, { OPSBRO_LOCK_TOKEN: String(claim.token) }),
    )) as ExitCode;
  if (claim.is === 'failed') {
    out.error(`The command did not run. ${claim.reason}`);
    return EXIT_NO_LOCK as ExitCode;
  }
  // cron would mail any output.
  if (process.stdout.isTTY) out.line(`Skipped: ${claim.owner} has claimed this period.`);
  return 0;
}

/** @returns the command's exit code, or undefined if the lock was lost */
async function runLocked(
  [program = '', ...words]: readonly string[],
  lock: HeldLock | undefined,
  variables: Readonly<Record<string, string>>,
): Promise<number | undefined> {
  const env = { ...environmentVariables(), ...variables } as NodeJS.ProcessEnv;
  const child = spawn(program, words, { stdio: 'inherit', detached: true, env });
  const watchdog = startWatchdog(child.pid);
  let isLost = false;
  const stop = (signal: NodeJS.Signals) => () => {
    isLost = true;
    signalGroup(child.pid, signal);
  };
  const forward = (signal: NodeJS.Signals) => signalGroup(child.pid, signal);
  for (const signal of FORWARDED) process.on(signal, forward);
  void lock?.keepAlive({ lost: stop('SIGTERM'), expired: stop('SIGKILL') });
  try {
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
    if (isLost) signalGroup(child.pid, 'SIGKILL');
    return isLost ? undefined : (code ?? 128 + constants.signals[signal]);
  } catch (cause) {
    throw new AppError('INVALID', `${spawnFailure(program, cause)}.`, { cause });
  } finally {
    watchdog?.kill('SIGKILL');
    for (const signal of FORWARDED) process.off(signal, forward);
  }
}

/** Kills the command if this process is killed, which closes the pipe. */
function startWatchdog(pid: number | undefined): ChildProcess | undefined {
  if (pid === undefined || process.platform === 'win32') return undefined;
  const words = ['-c', `read -r line; kill -s KILL -- -${pid}`];
  return spawn('/bin/sh', words, { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
}

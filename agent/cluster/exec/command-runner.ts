import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { findAgentService } from '@/agent/platform/agent-service';
import { detachedCommand } from '@/agent/platform/detached-command';
import { programError } from '@/agent/platform/program-error';
import { spawnFailure } from '@/agent/platform/spawn-failure';
import { parseJson } from '@/common/base/json';
import { isWindows } from '@/common/node/is-windows';
import type { ExecJob, JobOutcome } from './exec-job';
import { KILL_AFTER_MS, type ProcessContext, runProcess, terminateGroup } from './run-process';

const POLL_MS = 250;
const SANDBOXED = `The command ran in the agent's sandbox. Run "opsbro agent service-install" on the host to apply exec.allow.`;

/** Records the process group and the exit code for the next agent process. */
const SCRIPT = `own=$1; shift
exec 3>&2 2>/dev/null
trap : TERM
echo $$ >"$own/pid"
(exec "$@" 2>&3 3>&-)
code=$?
echo $code >"$own/exit"
exit $code`;

const storedJob = z.object({ owner: z.string(), deadlineMs: z.number() });

interface Command {
  readonly id: string;
  readonly words: readonly string[];
  readonly timeoutMs: number;
}

/** Runs commands that outlive the agent. Each has a directory until its result is known. */
export class CommandRunner {
  readonly #directory: string;
  readonly #context: ProcessContext;
  readonly #release: AbortSignal;

  /** @param release aborted when the agent stops */
  constructor(directory: string, context: ProcessContext, release: AbortSignal) {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    this.#directory = directory;
    this.#context = context;
    this.#release = release;
  }

  /** @throws if the program cannot be started */
  async run({ id, words, timeoutMs }: Command, job: ExecJob): Promise<JobOutcome> {
    const options = { ...this.#context, release: this.#release };
    if (isWindows) return runProcess(words, job, options);
    const [program = ''] = words;
    const error = programError(program, options.searchPath);
    if (error !== undefined) throw new Error(spawnFailure(program, error));
    const own = join(this.#directory, id);
    const deadlineMs = options.clock.wallMs() + timeoutMs;
    mkdirSync(own);
    writeFileSync(join(own, 'job.json'), JSON.stringify({ owner: job.owner, deadlineMs }));
    const service = findAgentService();
    const command = detachedCommand(['sh', '-c', SCRIPT, 'sh', own, ...words], {
      pipes: join(own, 'pipe'),
      killAfterMs: timeoutMs + KILL_AFTER_MS + 1_000,
      isService: service !== 'none',
    });
    const outcome = await runProcess(command, job, { ...options, variables: loginVariables() });
    return service === 'confined' && outcome.exitCode ? { ...outcome, reason: SANDBOXED } : outcome;
  }

  /** The commands that the previous agent process left without a result. */
  unfinished(): (z.infer<typeof storedJob> & { id: string })[] {
    return readdirSync(this.#directory).flatMap((id) => {
      const { data } = storedJob.safeParse(parseJson(this.#read(id, 'job.json')));
      if (data === undefined) this.remove(id);
      return data === undefined ? [] : [{ id, ...data }];
    });
  }

  /** Waits for an unfinished command, whose output is no longer available. */
  async resume(id: string, job: ExecJob): Promise<JobOutcome> {
    const { clock } = this.#context;
    job.signal.addEventListener('abort', () =>
      terminateGroup(this.#runningPid(id), clock, this.#release),
    );
    while (!this.#release.aborted && this.#runningPid(id) !== undefined) {
      await new Promise<void>((resolve) => clock.after(POLL_MS, resolve));
    }
    const exitCode = Number.parseInt(this.#read(id, 'exit'), 10);
    if (Number.isNaN(exitCode)) {
      const reason = 'The agent restarted and found no exit code.';
      return { state: 'lost', exitCode: null, reason };
    }
    const reason = 'The agent restarted, so later output was discarded.';
    return { state: exitCode === 0 ? 'ok' : 'failed', exitCode, reason };
  }

  remove(id: string): void {
    rmSync(join(this.#directory, id), { recursive: true, force: true });
  }

  /** After a reboot, the recorded PID may belong to another process. */
  #runningPid(id: string): number | undefined {
    const pid = Number(this.#read(id, 'pid'));
    return textOrEmpty(`/proc/${pid}/cmdline`).includes(id) ? pid : undefined;
  }

  #read(id: string, name: string): string {
    return textOrEmpty(join(this.#directory, id, name));
  }
}

function textOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/** Programs such as git and docker find their configuration through these. */
function loginVariables(): Record<string, string> {
  try {
    const { homedir, username, shell } = userInfo();
    return { HOME: homedir, USER: username, LOGNAME: username, SHELL: shell || '/bin/sh' };
  } catch {
    // In a container, the UID may have no account.
    return {};
  }
}

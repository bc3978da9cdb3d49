import { appendFileSync, mkdirSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentConfig } from '@/agent/config/config';
import { isContainerAgent, unavailableInContainer } from '@/agent/platform/container';
import { AppError, messageOf } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import type { Log } from '@/common/base/log';
import {
  EXEC_LIMITS,
  EXIT_BUSY,
  type ExecRequest,
  type ExecTask,
  execCall,
  execRequest,
  execTranscript,
  type JobStatus,
  jobWithoutOutput,
  type SignedExecRequest,
} from '@/common/fleet/exec';
import { isCommandAllowed } from '@/common/fleet/exec-allowlist';
import { containerOf } from '@/common/fleet/log-source';
import type { PatchTask } from '@/common/fleet/patch';
import { fingerprintOf, isSignedBy } from '@/common/node/ed25519';
import { CommandRunner } from './command-runner';
import { ExecJob, type JobOutcome } from './exec-job';
import { isLogAllowed, type LogContext, readLog } from './read-log';
import { ReplayStore } from './replay-store';

export interface ExecutorDeps extends LogContext {
  readonly log: Log;
  readonly config: Pick<AgentConfig, 'dataDirectory' | 'exec' | 'logs'>;
  readonly nodeId: string;
  /** Fingerprints of the keys whose requests are accepted. */
  trustedKeys(): readonly string[];
  /** Performs a step of a patch run, which checks its own permission. @throws {AppError} */
  patch?(task: PatchTask): Promise<void>;
}

const AUDIT_BYTES_MAX = 8 * 2 ** 20;

/** The caller on the agent's own socket. It may read allowed logs without a trusted signature. */
export const LOCAL_CALLER = 'local';

const SERVER_CALLER = 'server';

const RUNNING_MAX = 4;
const JOBS_MAX = 32;
const CLOCK_SKEW_MS_MAX = 120_000;

/** Verifies signed requests and runs them on this node. */
export class Executor {
  readonly counters = { started: 0, refused: 0, malformed: 0 };
  readonly #deps: ExecutorDeps;
  readonly #replays: ReplayStore;
  readonly #auditPath: string;
  readonly #commands: CommandRunner;
  readonly #stopped = new AbortController();
  readonly #jobs = new Map<string, ExecJob>();

  constructor(deps: ExecutorDeps) {
    const directory = join(deps.config.dataDirectory, 'exec');
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    this.#deps = deps;
    this.#replays = new ReplayStore(join(directory, 'requests.json'));
    this.#auditPath = join(directory, 'audit.jsonl');
    this.#commands = new CommandRunner(join(directory, 'running'), deps, this.#stopped.signal);
    for (const { id, owner, deadlineMs } of this.#commands.unfinished()) {
      const timeoutMs = Math.max(0, deadlineMs - deps.clock.wallMs());
      this.#track({ id, timeoutMs }, owner, (job) => this.#commands.resume(id, job));
    }
  }

  /** Never throws. @param caller a node ID, `server` or `LOCAL_CALLER` */
  handle(caller: string, body: unknown): JobStatus {
    const call = execCall.safeParse(body).data;
    if (call === undefined) {
      this.counters.malformed += 1;
      return jobWithoutOutput('refused', 'Malformed request.');
    }
    if (call.call === 'start') return this.#tryStart(caller, call.request);
    const job = this.#jobs.get(call.id);
    if (job?.owner !== caller) {
      return jobWithoutOutput('lost', 'The agent restarted or discarded the result.');
    }
    if (call.call === 'poll') return job.status(call);
    if (job.isRunning) job.abort('cancelled');
    return jobWithoutOutput('running');
  }

  /** Commands keep running, and the next agent process reports their result. */
  stop(): void {
    this.#stopped.abort();
  }

  #tryStart(caller: string, signed: SignedExecRequest): JobStatus {
    try {
      const { request, key } = this.#verify(caller, signed);
      this.#start(caller, request, key);
      return jobWithoutOutput('running');
    } catch (error) {
      const reason = messageOf(error).slice(0, 1_024);
      this.counters.refused += 1;
      this.#deps.log.warn('request refused', { caller, reason });
      return jobWithoutOutput('refused', reason);
    }
  }

  #verify(caller: string, { text, publicKey, signature }: SignedExecRequest) {
    const { clock, nodeId, trustedKeys } = this.#deps;
    const keyBytes = Buffer.from(publicKey, 'base64');
    const key = fingerprintOf(keyBytes);
    if (!isSignedBy(keyBytes, execTranscript(text), Buffer.from(signature, 'base64'))) {
      throw refusal('Invalid signature.');
    }
    const request = execRequest.safeParse(parseJson(text)).data;
    if (request === undefined) throw refusal('Unsupported request.');
    const isLocalRead = caller === LOCAL_CALLER && request.task.kind === 'log';
    if (!isLocalRead && !trustedKeys().includes(key)) {
      throw refusal("The request is not signed by this node's zone master key or server.");
    }
    if (request.task.kind === 'patch' && caller !== SERVER_CALLER)
      throw refusal('Only the server coordinates patch runs.');
    if (request.node !== nodeId) throw refusal('The request is for another node.');
    const leftMs = request.expiresMs - clock.wallMs();
    if (leftMs <= 0 || leftMs > EXEC_LIMITS.validMs + CLOCK_SKEW_MS_MAX) {
      throw refusal('The request has expired, or the clocks differ by more than two minutes.');
    }
    return { request, key };
  }

  #start(caller: string, request: ExecRequest, key: string): void {
    const { id, by, task, expiresMs } = request;
    const { clock } = this.#deps;
    // Claimed first, so that a refused request cannot be replayed when conditions have changed.
    if (!this.#replays.claim(id, expiresMs, clock.wallMs())) {
      throw refusal('The request was already used.');
    }
    const reason = this.#refusalOf(task);
    this.#audit({ event: reason ? 'refused' : 'started', id, by, key, caller, task, reason });
    if (reason !== undefined) throw refusal(reason);
    this.counters.started += 1;
    this.#track(request, caller, (job) => this.#run(request, job));
  }

  #track(
    { id, timeoutMs }: Pick<ExecRequest, 'id' | 'timeoutMs'>,
    owner: string,
    run: (job: ExecJob) => Promise<JobOutcome>,
  ): void {
    const { clock, log } = this.#deps;
    const job = new ExecJob(owner);
    const oldest = [...this.#jobs].find(([, { isRunning }]) => !isRunning);
    if (oldest !== undefined && this.#jobs.size >= JOBS_MAX) this.#jobs.delete(oldest[0]);
    this.#jobs.set(id, job);
    const cancelTimeout = clock.after(timeoutMs, () => job.abort('timed-out'));
    void run(job)
      .catch(
        (error): JobOutcome => ({
          state: 'failed',
          exitCode: AppError.is(error) && error.code === 'BUSY' ? EXIT_BUSY : null,
          reason: messageOf(error).slice(0, 1_024),
        }),
      )
      .then((outcome) => {
        cancelTimeout();
        if (this.#stopped.signal.aborted) return;
        this.#audit({ event: 'finished', id, ...job.finish(outcome) });
        this.#commands.remove(id);
      })
      .catch((error) => log.error('cannot write the audit log', { reason: messageOf(error) }));
  }

  #refusalOf(task: ExecTask): string | undefined {
    const { exec, logs } = this.#deps.config;
    if (task.kind === 'command' && isContainerAgent)
      return unavailableInContainer('Remote execution');
    if (task.kind === 'command' && !isCommandAllowed(task.words, exec.allow)) {
      return `The command is not in this node's exec.allow. Add it on the host with "opsbro agent allow".`;
    }
    if (task.kind === 'log' && !isLogAllowed(task.source, logs)) {
      const lists = containerOf(task.source) ? 'logs.containers' : 'logs.units or logs.files';
      return `The source is not in this node's ${lists}. Add it on the host with "opsbro agent allow".`;
    }
    const running = [...this.#jobs.values()].filter(({ isRunning }) => isRunning).length;
    return running < RUNNING_MAX ? undefined : `${RUNNING_MAX} requests are already running.`;
  }

  async #run({ id, task, timeoutMs }: ExecRequest, job: ExecJob): Promise<JobOutcome> {
    if (task.kind === 'command') return this.#commands.run({ id, timeoutMs, ...task }, job);
    if (task.kind === 'patch') {
      if (this.#deps.patch === undefined) throw refusal('Unsupported request.');
      await this.#deps.patch(task);
      return { state: 'ok', exitCode: 0, reason: '' };
    }
    const cancel = () => job.abort('cancelled');
    const { signal } = this.#stopped;
    signal.addEventListener('abort', cancel);
    return readLog(task, job, { ...this.#deps, allowed: this.#deps.config.logs }).finally(() =>
      signal.removeEventListener('abort', cancel),
    );
  }

  #audit(record: object): void {
    const time = new Date(this.#deps.clock.wallMs()).toISOString();
    appendAudit(this.#auditPath, { time, ...record });
  }
}

function refusal(message: string): AppError {
  return new AppError('FORBIDDEN', message);
}

/** Appends one JSON line durably. The previous 8 MiB are kept in `<path>.1`. */
function appendAudit(path: string, record: object): void {
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (size > AUDIT_BYTES_MAX) renameSync(path, `${path}.1`);
  appendFileSync(path, `${JSON.stringify(record)}\n`, { mode: 0o600, flush: true });
}

import { randomBytes } from 'node:crypto';
import { chunked } from '@/common/base/chunked';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import {
  EXEC_LIMITS,
  type ExecCall,
  type ExecPlan,
  type ExecRequest,
  type ExecTarget,
  execTranscript,
  type JobStatus,
  jobStatus,
  jobWithoutOutput,
  type NodeResult,
  type ResultGroup,
} from '@/common/fleet/exec';

export interface ExecRunDeps {
  readonly clock: Clock;
  /** Who asked, for audit logs. */
  readonly by: string;
  sign(bytes: Uint8Array): { readonly publicKey: Uint8Array; readonly signature: Uint8Array };
  /** @returns the node's unchecked `JobStatus` */
  call(nodeId: string, call: ExecCall): Promise<unknown>;
  /** Called when a node has its final result. */
  onFinished?(target: ExecTarget, result: NodeResult): void;
}

const POLL_MS_MAX = 500;
/** A running job is reported as lost after its node has been silent for this long. */
const SILENCE_MS_MAX = 30_000;
/** Characters of output that one run keeps for all nodes together. */
const TOTAL_LENGTH_MAX = 8_000_000;

/** Runs a task on nodes in batches. The CLI, the agent's API and the server all coordinate with it. */
export class ExecRun {
  /** Resolves when every node has a final result. Never rejects. */
  readonly finished: Promise<void>;
  readonly #plan: ExecPlan;
  readonly #deps: ExecRunDeps;
  readonly #results = new Map<ExecTarget, NodeResult>();
  readonly #lengthMax: number;
  #isCancelled = false;

  /** @throws {AppError} INVALID for no targets or too many */
  constructor(plan: ExecPlan, deps: ExecRunDeps) {
    const { length } = plan.targets;
    checkTargetCount(length);
    this.#plan = plan;
    this.#deps = deps;
    this.#lengthMax = Math.min(EXEC_LIMITS.outputLength, Math.floor(TOTAL_LENGTH_MAX / length / 2));
    for (const target of plan.targets) this.#results.set(target, withoutOutput('pending'));
    this.finished = this.#runBatches();
  }

  get results(): ReadonlyMap<ExecTarget, NodeResult> {
    return this.#results;
  }

  /** Identical results together, the largest group first. */
  groups(): ResultGroup[] {
    const groups = new Map<string, NodeResult & { nodes: ExecTarget[] }>();
    for (const [target, result] of this.#results) {
      const { state, exitCode, reason, stdout, stderr, isTruncated } = result;
      const key = JSON.stringify([state, exitCode, reason, stdout, stderr, isTruncated]);
      const group = groups.get(key) ?? { ...result, nodes: [] };
      group.nodes.push(target);
      groups.set(key, group);
    }
    return [...groups.values()].sort((one, other) => other.nodes.length - one.nodes.length);
  }

  /** Terminates running jobs and skips the remaining batches. */
  cancel(): void {
    this.#isCancelled = true;
  }

  async #runBatches(): Promise<void> {
    let hasFailed = false;
    for (const batch of chunked(this.#plan.targets, this.#plan.batchSize)) {
      const isSkipped = this.#isCancelled || (hasFailed && this.#plan.stopOnFailure);
      const runs = batch.map(async (target) => {
        const result = isSkipped ? withoutOutput('skipped') : await this.#runOn(target);
        hasFailed ||= result.state !== 'ok';
        this.#results.set(target, result);
        this.#deps.onFinished?.(target, result);
      });
      await Promise.all(runs);
    }
  }

  /** Signed only when the node's batch starts, so a skipped node has no valid request. */
  async #runOn(target: ExecTarget): Promise<NodeResult> {
    const { clock, by, sign } = this.#deps;
    const { task, timeoutMs } = this.#plan;
    const id = randomBytes(16).toString('hex');
    const expiresMs = clock.wallMs() + EXEC_LIMITS.validMs;
    const request: ExecRequest = { id, node: target.id, by, expiresMs, timeoutMs, task };
    const text = JSON.stringify(request);
    const signed = sign(execTranscript(text));
    const [publicKey, signature] = [base64(signed.publicKey), base64(signed.signature)];
    let started: JobStatus;
    try {
      started = await this.#call(target, {
        call: 'start',
        request: { text, publicKey, signature },
      });
    } catch (error) {
      const isRefusal = AppError.is(error) && error.code !== 'UNREACHABLE';
      return withoutOutput(isRefusal ? 'refused' : 'no-response', messageOf(error));
    }
    return started.state === 'running' ? this.#follow(target, id) : started;
  }

  async #follow(target: ExecTarget, id: string): Promise<NodeResult> {
    const { clock } = this.#deps;
    const offsets = { stdout: 0, stderr: 0 };
    const deadlineMs = clock.nowMs() + this.#plan.timeoutMs + SILENCE_MS_MAX;
    let result: NodeResult = withoutOutput('running');
    let respondedMs = clock.nowMs();
    for (let pauseMs = 20; result.state === 'running';) {
      this.#results.set(target, result);
      if (clock.nowMs() > Math.min(deadlineMs, respondedMs + SILENCE_MS_MAX)) {
        return { ...result, state: 'lost', reason: 'The node stopped reporting on the command.' };
      }
      await new Promise<void>((resolve) => clock.after(pauseMs, resolve));
      const status = await this.#poll(target, id, offsets).catch(() => undefined);
      pauseMs = status?.stdout || status?.stderr ? 20 : Math.min(POLL_MS_MAX, pauseMs * 2);
      if (status === undefined) continue;
      respondedMs = clock.nowMs();
      offsets.stdout += status.stdout.length;
      offsets.stderr += status.stderr.length;
      result = {
        ...status,
        stdout: (result.stdout + status.stdout).slice(0, this.#lengthMax),
        stderr: (result.stderr + status.stderr).slice(0, this.#lengthMax),
        isTruncated:
          status.isTruncated || Math.max(offsets.stdout, offsets.stderr) > this.#lengthMax,
      };
    }
    return result;
  }

  async #poll(target: ExecTarget, id: string, offsets: { stdout: number; stderr: number }) {
    if (this.#isCancelled) await this.#call(target, { call: 'cancel', id });
    return this.#call(target, { call: 'poll', id, ...offsets });
  }

  async #call(target: ExecTarget, call: ExecCall): Promise<JobStatus> {
    const status = jobStatus.safeParse(await this.#deps.call(target.id, call));
    if (status.success) return status.data;
    throw new AppError('UNREACHABLE', 'The node returned an invalid response.');
  }
}

/** @throws {AppError} INVALID for no targets or too many */
export function checkTargetCount(count: number): void {
  if (count === 0) throw new AppError('INVALID', 'No node matches the selection.');
  if (count <= EXEC_LIMITS.targets) return;
  throw new AppError('INVALID', `${count} nodes match; the limit is ${EXEC_LIMITS.targets}.`);
}

function withoutOutput(state: NodeResult['state'], reason = ''): NodeResult {
  return { ...jobWithoutOutput('running', reason), state };
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64');
}

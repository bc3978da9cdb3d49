import { EXEC_LIMITS, type JobStatus } from '@/common/fleet/exec';

export type JobOutcome = Pick<JobStatus, 'state' | 'exitCode' | 'reason'>;

/** The bounded output and the outcome of one task on this node. */
export class ExecJob {
  /** Only this caller may read or cancel it. */
  readonly owner: string;
  readonly #abort = new AbortController();
  readonly #output = { stdout: '', stderr: '' };
  #isTruncated = false;
  #outcome: JobOutcome = { state: 'running', exitCode: null, reason: '' };

  constructor(owner: string) {
    this.owner = owner;
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  get isRunning(): boolean {
    return this.#outcome.state === 'running';
  }

  write(stream: 'stdout' | 'stderr', text: string): void {
    const room = EXEC_LIMITS.outputLength - this.#output[stream].length;
    this.#isTruncated ||= text.length > room;
    if (room > 0) this.#output[stream] += text.slice(0, room);
  }

  abort(state: 'timed-out' | 'cancelled'): void {
    this.#abort.abort(state);
  }

  /** @returns the outcome, in which an abort overrides the task's own result */
  finish(outcome: JobOutcome): JobOutcome {
    const { aborted, reason: state } = this.signal;
    this.#outcome = aborted ? { state, exitCode: null, reason: '' } : outcome;
    return this.#outcome;
  }

  status(offsets: { readonly stdout: number; readonly stderr: number }): JobStatus {
    const stdout = chunkOf(this.#output.stdout, offsets.stdout);
    const stderr = chunkOf(this.#output.stderr, offsets.stderr);
    const hasMore =
      offsets.stdout + stdout.length < this.#output.stdout.length ||
      offsets.stderr + stderr.length < this.#output.stderr.length;
    const state = hasMore ? 'running' : this.#outcome.state;
    return { ...this.#outcome, state, stdout, stderr, isTruncated: this.#isTruncated };
  }
}

/** Does not split a surrogate pair. */
function chunkOf(text: string, offset: number): string {
  const chunk = text.slice(offset, offset + EXEC_LIMITS.chunkLength);
  return chunk.length > 1 && /[\ud800-\udbff]$/.test(chunk) ? chunk.slice(0, -1) : chunk;
}

import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import { type AuditLink, CHAIN_START } from './audit-chain';
import type { AuditHead } from './audit-head';
import type { AuditStore } from './audit-store';
import { followChain } from './verify-chain';

export interface HeadWriterDeps {
  readonly store: AuditStore;
  readonly file: AuditHead;
  readonly clock: Clock;
  readonly log: Log;
}

/** The delay for a change to commit. A slower commit is picked up in the next round. */
const AFTER_CHANGE_MS = 100;
/** For rows that other servers added. */
const EVERY_MS = 30_000;

/** Advances the head over committed rows while the chain is intact. */
export class HeadWriter {
  readonly #deps: HeadWriterDeps;
  readonly #job: Job;
  #head = CHAIN_START;
  /** The log was tampered with: the head stays where it is, as evidence. */
  #isBroken = false;

  constructor(deps: HeadWriterDeps) {
    this.#deps = deps;
    this.#job = new Job({
      clock: deps.clock,
      pauseMs: EVERY_MS,
      run: () => this.#advance(),
      onError: (reason) => deps.log.warn('failed to write audit.head', { reason }),
    });
  }

  /** Resumes from the saved head. The first run accepts the existing log. */
  async open(): Promise<void> {
    const { store, file, log } = this.#deps;
    const last = await store.last();
    try {
      const known = file.read();
      if (known === undefined) {
        file.write(last);
        if (last.seq > 0n) log.warn('accepting the current end of the audit log', seqOf(last));
      }
      this.#head = known ?? last;
    } catch (error) {
      if (!AppError.is(error)) throw error;
      this.#fail(error.message, last);
    }
    if (last.seq < this.#head.seq) this.#fail(`rows up to ${this.#head.seq} were removed`, last);
    await this.#job.wake();
  }

  changed(): void {
    this.#job.wakeWithin(AFTER_CHANGE_MS);
  }

  async close(): Promise<void> {
    await this.#job.wake();
    await this.#job.stop();
  }

  async #advance(): Promise<void> {
    if (this.#isBroken) return;
    const { last, fault } = await followChain(this.#deps.store, this.#head);
    if (fault !== null) this.#fail(fault.what, last);
    if (last.seq === this.#head.seq) return;
    this.#deps.file.write(last);
    this.#head = last;
  }

  #fail(what: string, last: AuditLink): void {
    this.#isBroken = true;
    this.#deps.log.error('audit log verification failed', { what, ...seqOf(last) });
  }
}

function seqOf({ seq }: AuditLink) {
  return { lastGood: String(seq) };
}

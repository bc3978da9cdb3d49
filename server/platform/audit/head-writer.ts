import type { Cancel, Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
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
  #head = CHAIN_START;
  #isClosed = false;
  /** The log was tampered with: the head stays where it is, as evidence. */
  #isBroken = false;
  #timer: { readonly dueMs: number; readonly cancel: Cancel } | undefined;
  #following = Promise.resolve();

  constructor(deps: HeadWriterDeps) {
    this.#deps = deps;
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
    await this.#follow();
    this.#soon(EVERY_MS);
  }

  changed(): void {
    this.#soon(AFTER_CHANGE_MS);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    await this.#follow();
  }

  #soon(delayMs: number): void {
    const { clock } = this.#deps;
    const dueMs = clock.nowMs() + delayMs;
    if (this.#isClosed || this.#isBroken) return;
    if (this.#timer !== undefined && this.#timer.dueMs <= dueMs) return;
    this.#timer?.cancel();
    const cancel = clock.after(delayMs, () => {
      this.#timer = undefined;
      void this.#follow().then(() => this.#soon(EVERY_MS));
    });
    this.#timer = { dueMs, cancel };
  }

  #follow(): Promise<void> {
    this.#following = this.#following
      .then(() => this.#advance())
      .catch((error: unknown) => {
        this.#deps.log.warn('failed to write audit.head', { reason: messageOf(error) });
      });
    return this.#following;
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

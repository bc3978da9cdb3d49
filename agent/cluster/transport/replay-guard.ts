import type { FrameHead, Purpose } from './frame';
import { markKey, ReplayMark } from './replay-mark';
import type { ReplayMarks } from './replay-marks';
import { ReplayWindow } from './replay-window';

/** Tracked senders, 300 bytes each. The least recently seen is evicted first. */
const SENDERS_MAX = 16_384;
/** Below this count, LRU order need not be maintained. */
const ORDERED_MIN = SENDERS_MAX / 2;

interface Sender {
  readonly mark: ReplayMark;
  /** The slot of its mark in the file. */
  readonly place: number;
  window: ReplayWindow;
}

/** `stale`: from an earlier run of the sender than the known one. */
export type Freshness = 'fresh' | 'replayed' | 'stale';

/**
 * Accepts each frame once, and only from its sender's latest run. State is per key, purpose and
 * sender, so a new key starts empty.
 */
export class ReplayGuard {
  readonly #marks: ReplayMarks | undefined;
  readonly #senders = new Map<string, Sender>();
  /** Unused file slots. */
  readonly #free: number[] = [];

  /** @param marks persistent state; without it, nothing survives a restart */
  constructor(marks: ReplayMarks | undefined) {
    this.#marks = marks;
    marks?.found.slice(0, SENDERS_MAX).forEach((mark, place) => {
      if (mark === undefined || this.#senders.has(mark.key)) {
        this.#free.push(place);
        return;
      }
      const window = new ReplayWindow(mark.epochMs, mark.counter);
      this.#senders.set(mark.key, { mark, place, window });
    });
  }

  /** Checks a frame before authentication, without changing state. */
  check(purpose: Purpose, head: FrameHead): Freshness {
    const window = this.#senders.get(markKey(purpose, head))?.window;
    if (window === undefined || head.epochMs > window.epochMs) return 'fresh';
    if (head.epochMs < window.epochMs) return 'stale';
    return window.has(head.counter) ? 'replayed' : 'fresh';
  }

  /** Records an authenticated frame, so that it is never accepted again. */
  record(purpose: Purpose, head: FrameHead): void {
    const key = markKey(purpose, head);
    const sender = this.#senders.get(key) ?? this.#welcome(key, ReplayMark.of(purpose, head));
    if (sender.window.epochMs !== head.epochMs) sender.window = new ReplayWindow(head.epochMs, -1);
    const { mark, place, window } = sender;
    const isHighest = head.counter > window.highest;
    window.take(head.counter);
    if (this.#senders.size > ORDERED_MIN) this.#putLast(key, sender);
    if (!isHighest) return;
    mark.set(head);
    this.#marks?.write(place, mark);
  }

  #welcome(key: string, mark: ReplayMark): Sender {
    const sender = { mark, place: this.#freePlace(), window: new ReplayWindow(0, -1) };
    this.#senders.set(key, sender);
    return sender;
  }

  #putLast(key: string, sender: Sender): void {
    this.#senders.delete(key);
    this.#senders.set(key, sender);
  }

  #freePlace(): number {
    const free = this.#free.pop();
    if (free !== undefined) return free;
    const [longestSilent] = this.#senders;
    if (this.#senders.size < SENDERS_MAX || longestSilent === undefined) return this.#senders.size;
    this.#senders.delete(longestSilent[0]);
    return longestSilent[1].place;
  }
}

/** Animation frame source, replaceable in tests. */
interface FrameSource {
  /** Calls back before the next frame is drawn. */
  next(draw: () => void): void;
  nowMs(): number;
}

/** A frame lasts 16 ms, of which the browser needs some to paint. */
const FRAME_SHARE_MS = 6;

/**
 * Spreads rendering across frames to keep the pointer and scrolling responsive. Fifty charts can
 * receive samples at once, and each takes several milliseconds to draw.
 */
export class RenderQueue {
  readonly #frames: FrameSource;
  readonly #waiting = new Map<object, () => void>();
  #isAwaited = false;

  constructor(frames: FrameSource) {
    this.#frames = frames;
  }

  /** Queues work, replacing any pending work for `who`. */
  wait(who: object, work: () => void): void {
    this.#waiting.set(who, work);
    this.#await();
  }

  leave(who: object): void {
    this.#waiting.delete(who);
  }

  #await(): void {
    if (this.#isAwaited || this.#waiting.size === 0) return;
    this.#isAwaited = true;
    this.#frames.next(() => this.#take());
  }

  #take(): void {
    this.#isAwaited = false;
    const endMs = this.#frames.nowMs() + FRAME_SHARE_MS;
    for (const [who, work] of this.#waiting) {
      this.#waiting.delete(who);
      work();
      if (this.#frames.nowMs() >= endMs) break;
    }
    this.#await();
  }
}

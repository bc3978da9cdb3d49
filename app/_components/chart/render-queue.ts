/** Where frames come from: the browser's, or a test's. */
interface FrameSource {
  /** Calls back before the next frame is drawn. */
  next(draw: () => void): void;
  nowMs(): number;
}

/** A frame lasts 16 ms, of which the browser needs some to paint. */
const FRAME_SHARE_MS = 6;

/**
 * Work that would take many frames at once is done in turns, as much in each frame as leaves room for the
 * pointer and for scrolling. Fifty charts get their samples at the same moment, and each takes some
 * milliseconds to draw.
 */
export class RenderQueue {
  readonly #frames: FrameSource;
  readonly #waiting = new Map<object, () => void>();
  #isAwaited = false;

  constructor(frames: FrameSource) {
    this.#frames = frames;
  }

  /** Does it when it is its turn; what `who` wanted before and did not get is forgotten. */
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

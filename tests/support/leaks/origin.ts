import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '../../../');
const FRAMES_CAPTURED = 40;
const FRAMES_SHOWN = 6;

/** The call stack that created a resource. V8 formats it only if it is read. */
export class Origin {
  readonly #trace: Error;
  #frames: readonly string[] | undefined;

  constructor() {
    const limit = Error.stackTraceLimit;
    Error.stackTraceLimit = FRAMES_CAPTURED;
    this.#trace = new Error('origin');
    Error.stackTraceLimit = limit;
  }

  /** Innermost first, without the guard's own frames. */
  get frames(): readonly string[] {
    this.#frames ??= (this.#trace.stack ?? '')
      .split('\n')
      .slice(1)
      .filter(
        (frame) => !/leaks\/(origin|owner|resources)\.ts|node:(internal\/)?async_hooks/.test(frame),
      );
    return this.#frames;
  }

  /** The innermost frame outside Node.js. */
  get caller(): string {
    return this.frames.find((frame) => frame.includes('/') && !/[ (]node:/.test(frame)) ?? '';
  }

  /** The project's frames, or else the innermost ones. */
  toString(): string {
    const own = this.frames.filter(isProjectFrame);
    return (own.length > 0 ? own : this.frames)
      .slice(0, FRAMES_SHOWN)
      .map((frame) => frame.replace(ROOT, '').replace(/^\s*at /, '      from '))
      .join('\n');
  }
}

export function isProjectFrame(frame: string): boolean {
  return frame.includes(ROOT) && !frame.includes('/node_modules/');
}

import { OperationError, placeOf } from '../errors';
import type { Node } from '../syntax';
import type { Missing } from '../values';
import { TEMPLATE_LIMITS } from './limits';

/** A template's output buffer. */
export class Output {
  readonly #source: string;
  readonly #parts: string[] = [];
  readonly #missing = new Set<string>();
  #length = 0;

  constructor(source: string) {
    this.#source = source;
  }

  /** @throws {OperationError} when it grows too large */
  write(text: string): void {
    this.#length += text.length;
    if (this.#length > TEMPLATE_LIMITS.outputLength) {
      const most = TEMPLATE_LIMITS.outputLength.toLocaleString('en');
      throw new OperationError(`the output exceeds ${most} characters.`);
    }
    this.#parts.push(text);
  }

  /** @returns the text that `run` wrote, which is removed from the output */
  capture(run: () => void): string {
    const start = this.#parts.length;
    run();
    return this.#parts.splice(start).join('');
  }

  miss({ reason }: Missing, at: Node): void {
    if (this.#missing.size >= TEMPLATE_LIMITS.missing) return;
    this.#missing.add(`${placeOf(this.#source, at.start)}: ${reason}`);
  }

  rendered(): { readonly text: string; readonly missing: readonly string[] } {
    return { text: this.#parts.join(''), missing: [...this.#missing] };
  }
}

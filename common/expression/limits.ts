import { OperationError } from './errors';

/** Resource limits per expression: ample for monitoring, negligible for the host. */
export const LIMITS = {
  /** Source length in characters. */
  sourceLength: 16_384,
  /** Syntax tree nodes. */
  nodes: 2_000,
  /** Nesting depth. */
  depth: 100,
  /** Items read, compared, copied or written per evaluation. 16 characters count as one. */
  steps: 100_000,
  /** Characters per created string. */
  textLength: 65_536,
  /** Items per created list. */
  listLength: 20_000,
  /** Bits per integer. */
  integerBits: 4_096,
  /** Characters of a regular expression. */
  patternLength: 256,
  /** Host queries. */
  hostCalls: 64,
  /** Total time for all host queries. */
  hostMs: 30_000,
} as const;

/** The budget of one evaluation. Size-dependent work is charged in advance. */
export class Meter {
  #steps = 0;
  readonly #stepsMax: number;

  constructor(stepsMax: number = LIMITS.steps) {
    this.#stepsMax = stepsMax;
  }

  /** @throws {OperationError} when the budget is spent. */
  spend(steps: number): void {
    this.#steps += steps;
    if (this.#steps > this.#stepsMax) {
      throw new OperationError(
        `evaluation exceeds ${this.#stepsMax.toLocaleString('en')} steps; use less data or a simpler expression.`,
      );
    }
  }

  /** @throws {OperationError} if a string of this length exceeds the limits */
  text(length: number): void {
    if (length > LIMITS.textLength) {
      throw new OperationError(
        `the string would have ${length.toLocaleString('en')} characters; at most ${LIMITS.textLength.toLocaleString('en')} are allowed.`,
      );
    }
    this.read(length);
  }

  /**
   * Charges for scanning a string. Characters cost less than items.
   * @throws {OperationError}
   */
  read(length: number): void {
    this.spend(1 + (length >>> 4));
  }

  /** @throws {OperationError} if a list of this length exceeds the limits */
  list(length: number): void {
    if (length > LIMITS.listLength) {
      throw new OperationError(
        `the list would have ${length.toLocaleString('en')} items; at most ${LIMITS.listLength.toLocaleString('en')} are allowed.`,
      );
    }
    this.spend(length);
  }
}

import { createHash } from 'node:crypto';

const REMEMBERED_MAX = 100;

/** Channel settings that delivered a test, so that a test counts if they are saved afterwards. */
export class PassedTests {
  readonly #atMs = new Map<string, number>();

  add(settings: object, atMs: number): void {
    this.#atMs.set(hashOf(settings), atMs);
    for (const oldest of [...this.#atMs.keys()].slice(0, -REMEMBERED_MAX))
      this.#atMs.delete(oldest);
  }

  /** @returns when they passed, or undefined */
  find(settings: object): number | undefined {
    return this.#atMs.get(hashOf(settings));
  }
}

/** Settings contain secrets. */
function hashOf(settings: object): string {
  return createHash('sha256').update(JSON.stringify(settings)).digest('base64');
}

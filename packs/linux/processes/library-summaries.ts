import { createHash } from 'node:crypto';
import type { Change } from './latest-changes';
import type { ProcessFiles } from './process-files';

/** The result of reading a library's files. */
export interface LibrarySummary {
  readonly changes: readonly Change[];
  /** The names of the libraries that it imports. */
  readonly imports: ReadonlySet<string>;
  readonly hasComputedImport: boolean;
  readonly hasHiddenCode: boolean;
  readonly bytes: number;
  readonly entries: number;
}

/** Libraries and their imports, to bound the memory of a scan. */
export const NAMES_MAX = 20_000;

/** Lets the processes of one scan share their libraries, so that each is read once. */
export class LibrarySummaries {
  readonly #known = new Map<string, LibrarySummary>();
  #names = 0;

  /** @param what identifies the library and the way that it is read */
  keyOf({ view, hasHiddenCode }: ProcessFiles, what: unknown): string {
    const text = JSON.stringify([view, hasHiddenCode, what]);
    return createHash('sha256').update(text).digest('base64');
  }

  get(key: string): LibrarySummary | undefined {
    return this.#known.get(key);
  }

  /** Files that were read through a process that has since ended may be incomplete. */
  add(key: string, summary: LibrarySummary, files: ProcessFiles): void {
    const names = this.#names + summary.imports.size + 1;
    if (names > NAMES_MAX || files.hasEnded()) return;
    this.#names = names;
    this.#known.set(key, summary);
  }
}

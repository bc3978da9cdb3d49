import type { ProcessFiles } from './process-files';

export interface Change {
  readonly file: string;
  /** `undefined` if the file was removed. */
  readonly atMs: number | undefined;
}

/** The latest change among files, and the latest one that a clock step has left in the future. */
export class LatestChanges {
  readonly #files: ProcessFiles;
  readonly #latest = new Map<boolean, Change>();

  constructor(files: ProcessFiles) {
    this.#files = files;
  }

  add(file: string): void {
    const atMs = this.#files.changedMs(file) ?? 0;
    const isFuture = atMs > this.#files.wallMs();
    if (atMs > (this.#latest.get(isFuture)?.atMs ?? 0)) this.#latest.set(isFuture, { file, atMs });
  }

  list(): Change[] {
    return [...this.#latest.values()];
  }
}

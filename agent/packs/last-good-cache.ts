/** The last valid content of each file, used while its current content is invalid. */
export class LastGoodCache {
  readonly #texts = new Map<string, string>();

  good(path: string): string | undefined {
    return this.#texts.get(path);
  }

  keep(path: string, text: string): void {
    this.#texts.set(path, text);
  }

  /** Drops the entries of deleted files. */
  forgetAllBut(paths: ReadonlySet<string>): void {
    for (const path of this.#texts.keys()) if (!paths.has(path)) this.#texts.delete(path);
  }
}

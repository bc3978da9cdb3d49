import { AsyncLocalStorage } from 'node:async_hooks';

/** Records the reads that were denied, which a collector sees only as missing files. */
export class DenialWatch {
  /** Of all collectors. */
  count = 0;
  readonly #paths = new AsyncLocalStorage<string[]>();
  #traces = 0;

  note(path: string): void {
    this.count += 1;
    this.#paths.getStore()?.push(path);
  }

  /**
   * Finds the first path that one task is denied while others run. On Node.js 20, this slows every
   * promise of the process until the task ends.
   */
  async trace<Value>(
    task: () => Promise<Value>,
  ): Promise<{ value: Value; deniedPath: string | undefined }> {
    const paths: string[] = [];
    this.#traces += 1;
    try {
      const value = await this.#paths.run(paths, task);
      return { value, deniedPath: paths[0] };
    } finally {
      this.#traces -= 1;
      if (this.#traces === 0) this.#paths.disable();
    }
  }
}

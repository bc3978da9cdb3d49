import { setTimeout as sleep } from 'node:timers/promises';

interface Progress<Finding> {
  running?: Promise<void> | undefined;
  last?: Finding;
}

/** Probes that may outlast a collector run, so that they do not delay the other targets. */
export class LongProbes<Finding> {
  readonly #closing = new AbortController();
  readonly #targets = new Map<string, Progress<Finding>>();

  /**
   * Starts the probe unless it is still running. Only a target's first probe is awaited beyond
   * `waitMs`; otherwise the previous finding is returned.
   * @param probe must not reject
   */
  async latest(
    name: string,
    waitMs: number,
    probe: (signal: AbortSignal) => Promise<Finding>,
  ): Promise<Finding | undefined> {
    const progress: Progress<Finding> = this.#targets.get(name) ?? {};
    this.#targets.set(name, progress);
    progress.running ??= probe(this.#closing.signal).then((finding) => {
      progress.last = finding;
      progress.running = undefined;
    });
    if (progress.last === undefined) await progress.running;
    else {
      const timer = new AbortController();
      await Promise.race([
        progress.running,
        sleep(waitMs, undefined, { ref: false, signal: timer.signal }),
      ]);
      timer.abort();
    }
    return progress.last;
  }

  close(): void {
    this.#closing.abort();
  }
}

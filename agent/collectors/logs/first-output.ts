import { type ContainerPlace, findContainerLog, type LogEntry, logEntries } from './container-log';

/**
 * Keeps the first entry of the container that last started under a name. Its log can be rotated
 * before the next run, and nothing else shows that.
 */
export class FirstOutput {
  #latest: { readonly id: string; readonly stream: AbortController; entry?: LogEntry } | undefined;

  async watch(place: ContainerPlace, id: string): Promise<void> {
    if (this.of(id) !== undefined) return;
    this.close();
    const stream = new AbortController();
    this.#latest = { id, stream };
    const latest = this.#latest;
    try {
      const log = await findContainerLog(place, stream.signal, id);
      for await (const entry of log ? logEntries(log, 'follow=1&tail=all', stream.signal) : []) {
        latest.entry = { ...entry, bytes: Buffer.from(entry.bytes) };
        break;
      }
    } catch {
      // The next run reports a log that cannot be read.
    }
    stream.abort();
  }

  of(id: string): LogEntry | undefined {
    return this.#latest?.id === id ? this.#latest.entry : undefined;
  }

  close(): void {
    this.#latest?.stream.abort();
    this.#latest = undefined;
  }
}

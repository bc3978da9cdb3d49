import { z } from 'zod';
import { StateWriter } from '@/agent/platform/state-writer';
import { StoredState } from '@/agent/platform/stored-state';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';

interface MemoryFile {
  readonly clock: Clock;
  readonly log: Log;
  readonly path: string;
}

/** JSON state of collectors that survives a restart, such as log cursors. */
export class CollectorMemory {
  readonly #values: Map<string, unknown>;
  readonly #writer: StateWriter | undefined;
  readonly #current = new Map<string, () => unknown>();

  /** @param file omitted by single runs, which must not change the agent's state */
  constructor(file?: MemoryFile) {
    const stored = file && new StoredState({ ...file, form: z.record(z.string(), z.unknown()) });
    this.#values = new Map(Object.entries(stored?.read() ?? {}));
    const write = (): void => {
      for (const [key, read] of this.#current) this.#values.set(key, read());
      stored?.write(Object.fromEntries(this.#values));
    };
    this.#writer = file && new StateWriter({ clock: file.clock, write });
  }

  keys(): string[] {
    return [...this.#values.keys()];
  }

  /** @returns a copy; `undefined` if the value is absent or has another form */
  get<Value>(key: string, form: z.ZodType<Value>): Value | undefined {
    const value = this.#values.get(key);
    return value === undefined ? undefined : form.safeParse(value).data;
  }

  /** Saves within a minute, or within a second if the change is urgent. */
  set(key: string, value: unknown, { isUrgent = false } = {}): void {
    if (JSON.stringify(value) === JSON.stringify(this.#values.get(key))) return;
    this.#values.set(key, value);
    this.#writer?.remember(isUrgent);
  }

  /** For a value that changes all the time, and causes no write by itself. */
  addToEachWrite(key: string, read: () => unknown): void {
    this.#current.set(key, read);
  }

  stop(): void {
    this.#writer?.stop();
  }
}

import { z } from 'zod';
import { StateWriter } from '@/agent/platform/state-writer';
import { StoredState } from '@/agent/platform/stored-state';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import { CheckBaselines, storedBaselines } from './check-baselines';

interface BaselineFile {
  readonly clock: Clock;
  readonly log: Log;
  readonly path: string;
}

/** The baselines of all checks. They change slowly, so they have a file of their own. */
export class BaselineStore {
  readonly #checks = new Map<string, CheckBaselines>();
  readonly #writer: StateWriter | undefined;

  /** @param file without it, nothing survives a restart */
  constructor(file?: BaselineFile) {
    if (file === undefined) return;
    const stored = new StoredState({ ...file, form: z.record(z.string(), z.unknown()) });
    for (const [check, value] of Object.entries(stored.read() ?? {})) {
      const { data } = storedBaselines.safeParse(value);
      if (data) this.#checks.set(check, new CheckBaselines(data));
      else file.log.warn('invalid stored baselines, learning again', { check });
    }
    const write = (): void =>
      void stored.write(Object.fromEntries([...this.#checks].map(([id, one]) => [id, one.stored])));
    this.#writer = new StateWriter({ clock: file.clock, write });
  }

  of(check: string): CheckBaselines {
    const baselines = this.#checks.get(check) ?? new CheckBaselines();
    this.#checks.set(check, baselines);
    return baselines;
  }

  /** @param isAlerting after a crash, the older state would close an alert or open it again */
  changed(isAlerting: boolean): void {
    if (isAlerting) this.#writer?.rememberNow();
    else this.#writer?.rememberLazily();
  }

  /** @returns whether the check or its item had an unusual value */
  accept(check: string, item?: string): boolean {
    const wasUnusual = this.#checks.get(check)?.accept(item) ?? false;
    if (wasUnusual) this.changed(true);
    return wasUnusual;
  }

  keepOnly(isLoaded: (check: string) => boolean): void {
    for (const check of this.#checks.keys()) if (!isLoaded(check)) this.#checks.delete(check);
  }

  stop(): void {
    this.#writer?.stop();
  }
}

import { mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { z } from 'zod';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';

export interface StoredStateDeps<State> {
  readonly log: Log;
  readonly path: string;
  readonly form: z.ZodType<State>;
}

/** A small persistent state in an atomically replaced file. */
export class StoredState<State> {
  readonly #deps: StoredStateDeps<State>;

  constructor(deps: StoredStateDeps<State>) {
    this.#deps = deps;
  }

  /** `undefined` if the file is missing or invalid. An invalid file is logged. */
  read(): State | undefined {
    const { path, form, log } = this.#deps;
    try {
      return form.parse(JSON.parse(readFileSync(path, 'utf8')));
    } catch (error) {
      if (!hasErrno(error, 'ENOENT')) {
        log.warn('invalid stored state', { path, reason: messageOf(error) });
      }
      return undefined;
    }
  }

  /**
   * Never throws. With a full disk, the state lasts only until the agent exits.
   * @returns whether it was saved
   */
  write(state: State): boolean {
    const { path, log } = this.#deps;
    try {
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      writeFileAtomic(path, `${JSON.stringify(state)}\n`);
      return true;
    } catch (error) {
      log.warn('failed to save state', { path, reason: messageOf(error) });
      return false;
    }
  }
}

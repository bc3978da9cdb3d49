import { readFileSync } from 'node:fs';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { type DesiredState, desiredState, NO_DESIRED_STATE } from '@/common/fleet/desired-state';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';

/** Persists the last desired state for restarts without a server. */
export class DesiredStore {
  readonly #path: string;
  readonly #log: Log;
  #current: DesiredState;

  constructor(path: string, log: Log) {
    this.#path = path;
    this.#log = log;
    this.#current = this.#read();
  }

  get current(): DesiredState {
    return this.#current;
  }

  /** Applies the state even if saving fails, because the server sends it again. */
  replace(state: DesiredState): void {
    this.#current = state;
    try {
      writeFileAtomic(this.#path, `${JSON.stringify(state, null, 2)}\n`);
    } catch (error) {
      this.#log.warn('failed to save desired state', {
        path: this.#path,
        reason: messageOf(error),
      });
    }
  }

  #read(): DesiredState {
    try {
      return desiredState.parse(JSON.parse(readFileSync(this.#path, 'utf8')));
    } catch (error) {
      if (!hasErrno(error, 'ENOENT')) {
        const reason = messageOf(error);
        this.#log.warn('invalid stored desired state, waiting for the server', {
          path: this.#path,
          reason,
        });
      }
      return NO_DESIRED_STATE;
    }
  }
}

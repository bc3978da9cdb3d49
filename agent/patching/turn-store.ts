import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { StoredState } from '@/agent/platform/stored-state';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { hasErrno, unlinkIfThere, writeFileAtomic } from '@/common/node/atomic-file';

const storedTurn = z.object({
  version: z.literal(1),
  id: z.string(),
  isDraining: z.boolean(),
  /** Ranks by check, item or role from before the first change; null until the turn begins. */
  baseline: z.record(z.string(), z.number()).nullable(),
  job: z.object({ id: z.string(), bootId: z.string(), startedMs: z.number() }).nullable(),
});

export type StoredTurn = z.infer<typeof storedTurn>;

export function patchDirectory(dataDirectory: string): string {
  return join(dataDirectory, 'patch');
}

/** This host's turn in a patch run. It is read before gossip starts, so a drain outlasts a reboot. */
export class TurnStore {
  readonly #path: string;
  readonly #state: StoredState<StoredTurn>;
  #turn: StoredTurn | undefined;

  constructor(dataDirectory: string, log: Log) {
    this.#path = join(patchDirectory(dataDirectory), 'turn.json');
    this.#state = new StoredState({ log, path: this.#path, form: storedTurn });
    this.#turn = this.#state.read();
  }

  get turn(): StoredTurn | undefined {
    return this.#turn;
  }

  /** @throws {AppError} CONFLICT if it cannot be stored; the step must not run */
  save(turn: StoredTurn): void {
    try {
      mkdirSync(dirname(this.#path), { recursive: true, mode: 0o700 });
      writeFileAtomic(this.#path, JSON.stringify(turn));
    } catch (error) {
      const reason = hasErrno(error, 'ENOSPC') ? 'the disk is full' : messageOf(error);
      throw new AppError('CONFLICT', `Cannot write ${this.#path}: ${reason}.`);
    }
    this.#turn = turn;
  }

  /** Also works with a full disk, but then lasts only until the agent exits. */
  endDrain(): void {
    if (this.#turn === undefined) return;
    this.#turn = { ...this.#turn, isDraining: false };
    this.#state.write(this.#turn);
  }

  clear(): void {
    unlinkIfThere(this.#path);
    this.#turn = undefined;
  }
}

import { messageOf } from '@/common/base/errors';
import type { Database } from '@/server/db/database';
import { touchChannel } from './channels/channel-store';

/** Finds out whether the database accepts writes, without waiting for one that hangs. */
export class WriteProbe {
  readonly #database: Database;
  #pending: Promise<void> | undefined;
  #error: string | undefined;

  constructor(database: Database) {
    this.#database = database;
  }

  /** Starts the next attempt. @returns why the previous one failed or has not finished */
  poll(): string | undefined {
    if (this.#pending !== undefined) return this.#error ?? 'it does not respond';
    const error = this.#error;
    this.#pending = touchChannel(this.#database)
      .then(() => undefined, messageOf)
      .then((outcome) => {
        this.#error = outcome;
        this.#pending = undefined;
      });
    return error;
  }
}

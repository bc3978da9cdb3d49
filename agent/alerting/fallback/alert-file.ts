import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { z } from 'zod';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';

/** A private file under `alerts/` in the data directory. Reads and writes never throw. */
export class AlertFile<Content> {
  readonly #directory: string;
  readonly #name: string;
  readonly #schema: z.ZodType<Content>;
  readonly #log: Log;

  constructor(dataDirectory: string, name: string, schema: z.ZodType<Content>, log: Log) {
    this.#directory = join(dataDirectory, 'alerts');
    this.#name = name;
    this.#schema = schema;
    this.#log = log;
  }

  read(): Content | undefined {
    const path = join(this.#directory, this.#name);
    try {
      return this.#schema.parse(JSON.parse(readFileSync(path, 'utf8')));
    } catch (error) {
      if (hasErrno(error, 'ENOENT', 'ENOTDIR')) return undefined;
      this.#log.warn('ignoring unreadable alert state', { path });
      return undefined;
    }
  }

  write(content: Content): void {
    try {
      mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
      writeFileAtomic(join(this.#directory, this.#name), JSON.stringify(content));
    } catch (error) {
      const reason = messageOf(error);
      this.#log.error('failed to save alert state', { name: this.#name, reason });
    }
  }
}

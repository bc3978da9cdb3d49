import { existsSync, rmSync } from 'node:fs';
import { open, rename } from 'node:fs/promises';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';

export interface SpaceReserveOptions {
  /** Next to the database directory, on the same disk. */
  readonly path: string;
  readonly sizeBytes: number;
  readonly log: Log;
}

const CHUNK_BYTES = 1024 * 1024;

/**
 * A ballast file that is deleted when the disk is full. PostgreSQL exits if it cannot checkpoint,
 * and a restart needs space for a lock file and another checkpoint.
 */
export class SpaceReserve {
  readonly #options: SpaceReserveOptions;
  #filling = false;

  constructor(options: SpaceReserveOptions) {
    this.#options = options;
  }

  /** Creates the file if it is missing. There is no reserve if the disk cannot hold it. */
  async keep(): Promise<void> {
    const { path, sizeBytes, log } = this.#options;
    if (sizeBytes === 0 || this.#filling || existsSync(path)) return;
    this.#filling = true;
    try {
      await fill(`${path}.new`, sizeBytes);
      await rename(`${path}.new`, path);
    } catch (error) {
      rmSync(`${path}.new`, { force: true });
      log.warn('failed to reserve database space', { reason: messageOf(error) });
    } finally {
      this.#filling = false;
    }
  }

  /** @returns whether space was freed */
  release(): boolean {
    const { path, log } = this.#options;
    if (!existsSync(path)) return false;
    rmSync(path, { force: true });
    log.warn('disk full, releasing reserved database space', { path });
    return true;
  }
}

/** Writes every byte, because a sparse file reserves no space. */
async function fill(path: string, sizeBytes: number): Promise<void> {
  const file = await open(path, 'w', 0o600);
  try {
    const chunk = Buffer.alloc(CHUNK_BYTES, 'OpsBro ');
    for (let left = sizeBytes; left > 0; left -= chunk.length) {
      await file.write(chunk, 0, Math.min(left, chunk.length));
    }
    await file.sync();
  } finally {
    await file.close();
  }
}

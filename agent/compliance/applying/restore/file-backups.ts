import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The total size limit. The newest change's backup is kept regardless of size. */
const BYTES_MAX = 1_024 ** 3;
const END = '.copies';
/** The staging directory for extracted archives. */
export const UNPACKED = 'unpacked';

/** One directory per change, for replaced files that are binary or too large for the journal. */
export class FileBackups {
  readonly #directory: string;
  readonly #bytesMax: number;

  constructor(directory: string, bytesMax = BYTES_MAX) {
    this.#directory = directory;
    this.#bytesMax = bytesMax;
  }

  /** The directory exists only once it holds a backup. */
  folderOf(id: string): string {
    return join(this.#directory, `${id}${END}`);
  }

  /** Call when a change is applied or abandoned. */
  settle(id: string, isMade: boolean): void {
    const folder = this.folderOf(id);
    rmSync(isMade ? join(folder, UNPACKED) : folder, { recursive: true, force: true });
  }

  /**
   * @param isKnown whether the journal has a change, or may have it soon
   * @param open the changes that may still be restored, which no limit removes
   */
  purge(isKnown: (id: string) => boolean, open: ReadonlySet<string> = new Set()): void {
    const ids = readdirSync(this.#directory)
      .filter((name) => name.endsWith(END))
      .map((name) => name.slice(0, -END.length))
      .filter((id) => !open.has(id));
    const known = ids.filter(isKnown).sort().reverse();
    let bytes = 0;
    const kept = new Set(
      known.filter((id, age) => {
        bytes += sizeOf(this.folderOf(id));
        return age === 0 || bytes <= this.#bytesMax;
      }),
    );
    for (const id of ids) if (!kept.has(id)) this.settle(id, false);
  }
}

function sizeOf(folder: string): number {
  let bytes = 0;
  for (const name of readdirSync(folder)) bytes += statSync(join(folder, name)).size;
  return bytes;
}

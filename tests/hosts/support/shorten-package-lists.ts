import { closeSync, openSync, readdirSync, readSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const LISTS = 'var/lib/apt/lists';
const KEPT_BYTES = 65_536;

/**
 * Keeps only the first entries of apt's lists. An agent parses Debian's 50 MB at every start, and
 * reports a problem if there is no list.
 * @param lower the read-only layer of `root`
 */
export function shortenPackageLists(lower: string, root: string): void {
  for (const name of readdirSync(join(lower, LISTS))) {
    if (!name.endsWith('_Packages')) continue;
    const start = Buffer.alloc(KEPT_BYTES);
    const file = openSync(join(lower, LISTS, name), 'r');
    readSync(file, start);
    closeSync(file);
    writeFileSync(join(root, LISTS, name), start.subarray(0, start.lastIndexOf('\n\n') + 1));
  }
}

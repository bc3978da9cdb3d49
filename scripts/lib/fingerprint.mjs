import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

const LEFT_OUT = new Set(['node_modules', 'generated', '.next', 'dist']);

/**
 * Hashes file names and contents, so that different timestamps do not count as a change.
 * @param {string} root
 * @param {readonly string[]} paths files or folders below it; those that do not exist count too
 * @param {Map<string, string>} [digests] by path; calls that share it read each path once
 */
export function fingerprint(root, paths, digests = new Map()) {
  const hash = createHash('sha256').update(process.version);
  for (const path of paths) {
    const digest = digests.get(path) ?? digestOf(root, path);
    digests.set(path, digest);
    hash.update(digest);
  }
  return hash.digest('hex');
}

/**
 * @param {string} root
 * @param {string} path
 */
function digestOf(root, path) {
  const hash = createHash('sha256');
  for (const file of filesIn(root, path)) {
    hash.update(`\0${file}\0`).update(readFileSync(join(root, file)));
  }
  return hash.digest('hex');
}

/**
 * @param {string} root
 * @param {string} path
 * @returns {string[]}
 */
export function filesIn(root, path) {
  const full = join(root, path);
  const found = statSync(full, { throwIfNoEntry: false });
  if (found === undefined) return [];
  if (!found.isDirectory()) return [path];
  return readdirSync(full, { withFileTypes: true })
    .filter(({ name }) => !LEFT_OUT.has(name))
    .sort((one, other) => (one.name < other.name ? -1 : 1))
    .flatMap((entry) => {
      const child = join(path, entry.name);
      return entry.isFile() ? [child] : filesIn(root, child);
    });
}

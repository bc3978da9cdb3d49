import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/**
 * Chooses the directory of the shop's files. Agents show diffs only of files that all users can
 * read, so beside private data the shop gets a temporary directory, which is deleted at exit.
 * @param {string} data the launcher's data directory, whose mode is not changed
 * @returns {string}
 */
export function openSiteDirectory(data) {
  if (isOpenToAll(realpathSync(data))) return join(data, 'site');
  const record = join(data, 'demo/site-path');
  const directory =
    recreate(record) ?? realpathSync(mkdtempSync(join(sharedTemporary(), 'opsbro-shop-')));
  process.on('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }));
  chmodSync(directory, 0o755);
  mkdirSync(dirname(record), { recursive: true, mode: 0o700 });
  writeFileSync(record, directory);
  return directory;
}

/**
 * Reuses the last run's path, which the deployed rules name, unless something else has taken it.
 * @param {string} record
 * @returns {string | undefined}
 */
function recreate(record) {
  try {
    const directory = readFileSync(record, 'utf8');
    mkdirSync(directory);
    return directory;
  } catch {
    return undefined;
  }
}

/** A user's own temporary directory can be private too. @returns {string} */
function sharedTemporary() {
  return isOpenToAll(realpathSync(tmpdir())) ? tmpdir() : '/tmp';
}

/** Whether other users may enter a directory and its parents. @param {string} path @returns {boolean} */
function isOpenToAll(path) {
  if (path === dirname(path)) return true;
  return (statSync(path).mode & 0o001) !== 0 && isOpenToAll(dirname(path));
}

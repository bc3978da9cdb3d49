import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { filesIn } from './fingerprint.mjs';

const POLL_MS = 1_000;
const EDITOR_FILE = /^[.#]|~$/;

/**
 * Yields the name of each group whose files changed since this call. It polls, which also follows
 * editors that save by renaming, and changes made while the consumer is busy.
 * @param {string} root
 * @param {Record<string, readonly string[]>} groups folders by name
 * @returns {AsyncGenerator<string>}
 */
export function watchSources(root, groups) {
  const watched = Object.entries(groups).map(([name, folders]) => ({
    name,
    folders,
    state: stateOf(root, folders),
  }));
  return (async function* () {
    for (;;) {
      await sleep(POLL_MS);
      for (const group of watched) {
        const state = stateOf(root, group.folders) ?? group.state;
        if (state === group.state) continue;
        group.state = state;
        yield group.name;
      }
    }
  })();
}

/**
 * @param {string} root
 * @param {readonly string[]} folders
 * @returns {string | undefined} `undefined` if a file disappeared during the scan
 */
function stateOf(root, folders) {
  try {
    return folders
      .flatMap((folder) => filesIn(root, folder))
      .filter((file) => !EDITOR_FILE.test(basename(file)))
      .map((file) => `${file} ${statSync(join(root, file)).mtimeMs}`)
      .join('\n');
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code === 'ENOENT') return undefined;
    throw error;
  }
}

// Precompresses UI scripts and styles at maximum Brotli quality, to be served unchanged. Next's
// per-request compression gives files that are an eighth larger.
import { spawn } from 'node:child_process';
import { mkdirSync, readdirSync } from 'node:fs';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { brotliCompress } from 'node:zlib';

const CHUNKS = '.next/static/chunks';

/**
 * @param {string} root
 * @returns {string[]} the names of the scripts and styles that have no compressed copy
 */
export function uncompressedAssets(root) {
  const names = new Set(readdirSync(join(root, CHUNKS)));
  return [...names].filter((name) => /\.(js|css)$/.test(name) && !names.has(`${name}.br`));
}

/**
 * Adds the missing copies. Each appears atomically, so a server may be running.
 * @param {string} root
 * @param {number} concurrency
 */
export async function compressAssets(root, concurrency) {
  // A draft that an interruption leaves here is neither served nor packed.
  const drafts = join(root, '.next/cache');
  mkdirSync(drafts, { recursive: true });
  const names = uncompressedAssets(root).values();
  const workers = Array.from({ length: concurrency }, async (_, worker) => {
    const draft = join(drafts, `${process.pid}-${worker}.br`);
    for (const name of names) {
      const file = join(root, CHUNKS, name);
      await writeFile(draft, await promisify(brotliCompress)(await readFile(file)));
      await rename(draft, `${file}.br`);
    }
  });
  await Promise.all(workers);
}

/**
 * Adds the missing copies in a low-priority process that ends with this one. Until a copy exists,
 * Next compresses the file on request.
 * @param {string} root
 * @returns {import('node:child_process').ChildProcess | undefined} `undefined` if none is missing
 */
export function compressInBackground(root) {
  if (uncompressedAssets(root).length === 0) return undefined;
  const script = fileURLToPath(new URL('../compress-pages.mjs', import.meta.url));
  // On Linux, os.setPriority() would miss the threads that compress.
  const child = spawn('nice', ['-n', '19', process.execPath, script, root], {
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  const warn = () =>
    process.stderr.write(
      'Failed to compress the dashboard assets, so pages load more slowly. Run "npm run build" to see why.\n',
    );
  child.on('error', warn).on('exit', (code) => code && warn());
  return child;
}

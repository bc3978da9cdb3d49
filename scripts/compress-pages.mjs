// Precompresses UI scripts and styles at maximum Brotli quality, to be served unchanged. Next's
// per-request compression gives files that are an eighth larger.
import { readdirSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress } from 'node:zlib';
import { root } from './lib/set-up.mjs';

const compress = promisify(brotliCompress);
const folder = join(root, '.next/static/chunks');

await Promise.all(
  readdirSync(folder)
    .filter((name) => /\.(js|css)$/.test(name))
    .map(async (name) => {
      const file = join(folder, name);
      await writeFile(`${file}.br`, await compress(await readFile(file)));
    }),
);

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { command } from '../lib/command.mjs';
import { root } from '../lib/set-up.mjs';

/**
 * Packs the built client as opsbro-client-VERSION.tgz. It keeps the export `./client`, so that
 * it also serves `opsbro/client` when installed under the alias `opsbro`.
 * @param {string} out an existing directory, as an absolute path
 */
export async function packClient(out) {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-client-'));
  try {
    cpSync(join(root, 'dist/client'), directory, { recursive: true });
    cpSync(join(root, 'LICENSE'), join(directory, 'LICENSE'));
    cpSync(join(root, 'examples/client'), join(directory, 'examples'), { recursive: true });
    const path = join(directory, 'package.json');
    const built = JSON.parse(readFileSync(path, 'utf8'));
    const manifest = {
      ...built,
      name: 'opsbro-client',
      exports: { '.': built.exports['./client'], ...built.exports },
      files: ['*.mjs', '*.d.mts', 'LICENSES.txt', 'examples'],
    };
    writeFileSync(path, `${JSON.stringify(manifest, null, 2)}\n`);
    await command('npm', ['pack', '--pack-destination', out], {
      cwd: directory,
      failure: 'Failed to build the client tarball.',
    });
  } finally {
    rmSync(directory, { recursive: true });
  }
}

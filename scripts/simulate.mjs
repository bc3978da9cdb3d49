// npm run simulate -- [scenario] [arguments]: see tests/simulation/main.ts. Bundles the sources
// first, because an on-demand loader adds overhead to every function creation.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { checkNode, root } from './lib/set-up.mjs';
import { run } from './lib/stages.mjs';

run(async () => {
  checkNode();
  // Inside the project, so that imports resolve.
  const outdir = mkdtempSync(join(root, 'node_modules/.simulate-'));
  try {
    await build({
      entryPoints: ['main', 'worker'].map((name) => join(root, `tests/simulation/${name}.ts`)),
      bundle: true,
      platform: 'node',
      format: 'esm',
      packages: 'external',
      outdir,
      outExtension: { '.js': '.mjs' },
      sourcemap: 'inline',
      tsconfig: join(root, 'tsconfig.json'),
    });
    const words = ['--enable-source-maps', join(outdir, 'main.mjs'), ...process.argv.slice(2)];
    const { status } = spawnSync(process.execPath, words, { cwd: root, stdio: 'inherit' });
    process.exitCode = status ?? 1;
  } finally {
    rmSync(outdir, { recursive: true });
  }
});

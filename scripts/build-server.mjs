// Bundles the server into dist/server or the given directory; dependencies stay in node_modules.
// Also creates an empty database, which the first start copies to save seconds of initdb.
import { execFileSync } from 'node:child_process';
import { chmodSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { build } from 'esbuild';
import { buildCommit } from './lib/build-commit.mjs';

const target = resolve(process.argv[2] ?? 'dist/server');
// Build in a sibling directory and rename it, so that a running server keeps its files meanwhile.
const fresh = `${target}.new`;

rmSync(fresh, { recursive: true, force: true });
await build({
  entryPoints: {
    main: 'server/main.ts',
    cli: 'server/cli/cli.ts',
    'pglite-worker': 'server/db/pglite-worker.ts',
    'transfer-program': 'server/db/transfer/transfer-program.ts',
  },
  outdir: fresh,
  outExtension: { '.js': '.mjs' },
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node20',
  packages: 'external',
  define: { OPSBRO_COMMIT: JSON.stringify(buildCommit(process.cwd())) },
  sourcemap: true,
  logLevel: 'warning',
});
execFileSync(process.execPath, [`${fresh}/pglite-worker.mjs`, `${fresh}/empty-database`], {
  stdio: ['ignore', 'ignore', 'inherit'],
});
// The server may run as another user than the build.
for (const name of ['', ...readdirSync(`${fresh}/empty-database`, { recursive: true })]) {
  const path = `${fresh}/empty-database/${name}`;
  chmodSync(path, statSync(path).isDirectory() ? 0o755 : 0o644);
}
rmSync(target, { recursive: true, force: true });
renameSync(fresh, target);

// Bundles the server into dist/server or the given directory; most dependencies stay in node_modules.
// Also creates an empty database, which the first start copies to save seconds of initdb.
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { resolve } from 'node:path';
import { build } from 'esbuild';
import { buildCommit } from './lib/build-commit.mjs';
import { bundledLicences } from './lib/bundled-licences.mjs';

/** Plain JavaScript in 800 ES modules, which Node.js would resolve and read at every start. */
const BUNDLED = [
  '@trpc/client',
  '@trpc/server',
  'better-auth',
  'csv-parse',
  'diff',
  'superjson',
  'zod',
];
const { devDependencies } = JSON.parse(readFileSync('package.json', 'utf8'));

const target = resolve(process.argv[2] ?? 'dist/server');
// Build in a sibling directory and rename it, so that a running server keeps its files meanwhile.
const fresh = `${target}.new`;

rmSync(fresh, { recursive: true, force: true });
const { metafile } = await build({
  entryPoints: {
    main: 'server/main.ts',
    cli: 'server/cli/cli.ts',
    'print-outline': 'server/cli/print-outline.ts',
    'pglite-worker': 'server/db/pglite-worker.ts',
    'transfer-program': 'server/db/transfer/transfer-program.ts',
  },
  outdir: fresh,
  outExtension: { '.js': '.mjs' },
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  external: Object.keys(devDependencies).filter((name) => !BUNDLED.includes(name)),
  metafile: true,
  define: { OPSBRO_COMMIT: JSON.stringify(buildCommit(process.cwd())) },
  sourcemap: true,
  logLevel: 'warning',
});
writeFileSync(`${fresh}/LICENSES.txt`, bundledLicences(Object.keys(metafile.inputs)));
writeFileSync(
  `${fresh}/commands.json`,
  execFileSync(process.execPath, [`${fresh}/print-outline.mjs`]),
);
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

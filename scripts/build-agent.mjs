// npm run build:agent -- [DIR] [--node PATH]...
// Builds the agent and its CLI into dist/agent or the given directory: one entry point, a chunk per
// command, the packs, and the downloads that the server offers to enrolling hosts. The result runs
// without node_modules. Each --node adds a download for hosts without Node.js; dist/agent also
// gets those of earlier builds and the running Node.js.
import { statSync } from 'node:fs';
import { chmod, cp, mkdir, readFile, rename, rm } from 'node:fs/promises';
import { dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { build } from 'esbuild';
import {
  agentBundle,
  buildConstants,
  CODE_FOLDERS,
  codeNames,
  definitionFiles,
  packNames,
  sizePlugins,
} from './lib/agent-bundle.mjs';
import { packAgent } from './lib/agent-manifest.mjs';
import { packRuntimes, storedRuntimes } from './lib/node-runtime.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const { target, runtimes } = readOptions();
// Build in a sibling directory and rename it, so that a running agent keeps its files meanwhile.
const fresh = `${target}.new`;
const started = performance.now();

const { version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
const packs = await packNames();
await rm(fresh, { recursive: true, force: true });
await mkdir(fresh, { recursive: true });
const { metafile } = await build({
  ...agentBundle,
  entryPoints: Object.fromEntries([
    ['opsbro', 'agent/main.ts'],
    ['validation-worker', 'agent/validation-worker.ts'],
    ...(await codeEntries()),
  ]),
  outdir: fresh,
  outExtension: { '.js': '.mjs' },
  chunkNames: 'chunks/[name]-[hash]',
  splitting: true,
  format: 'esm',
  define: await buildConstants(version),
  banner: {
    js: "import{createRequire as __createRequire}from'node:module';const require=__createRequire(import.meta.url);",
  },
  plugins: sizePlugins(),
  metafile: true,
});
await finish();

function readOptions() {
  try {
    const {
      values,
      positionals: [directory],
    } = parseArgs({
      options: { node: { type: 'string', multiple: true } },
      allowPositionals: true,
    });
    // The target is replaced, so a binary without its --node would be deleted.
    if (directory !== undefined && statSync(directory, { throwIfNoEntry: false })?.isFile()) {
      throw new Error(
        `${directory} is not a directory. To bundle it, run "npm run build:agent -- --node ${directory}".`,
      );
    }
    const given = packRuntimes(values.node ?? []);
    if (directory !== undefined) return { target: resolve(directory), runtimes: given };
    return {
      target: join(root, 'dist/agent'),
      runtimes: storedRuntimes(join(root, 'dist/runtimes'), given),
    };
  } catch (error) {
    console.error(/** @type {Error} */ (error).message);
    process.exit(1);
  }
}

async function codeEntries() {
  const folders = packs.flatMap((pack) => CODE_FOLDERS.map((folder) => ({ pack, folder })));
  const perFolder = folders.map(async ({ pack, folder }) =>
    (await codeNames(pack, folder)).map((name) => {
      const path = join('packs', pack, folder, name);
      return [path, `${path}.ts`];
    }),
  );
  return (await Promise.all(perFolder)).flat();
}

async function finish() {
  for (const pack of packs) {
    for (const file of await definitionFiles(pack)) {
      const path = join('packs', pack, file);
      await mkdir(dirname(join(fresh, path)), { recursive: true });
      await cp(join(root, path), join(fresh, path));
    }
  }
  await cp(join(root, 'agent', 'v8-flags.json'), join(fresh, 'v8-flags.json'));
  await cp(join(root, 'agent', 'cli', 'service', 'container.sh'), join(fresh, 'container.sh'));
  for (const name of ['opsbro.mjs', 'container.sh']) await chmod(join(fresh, name), 0o755);
  await packAgent(fresh, version, runtimes);
  await cp(join(root, 'agent', 'cli', 'service', 'install.sh'), join(fresh, 'install.sh'));
  await rm(target, { recursive: true, force: true });
  await rename(fresh, target);
  const bytes = Object.values(metafile.outputs).reduce((sum, output) => sum + output.bytes, 0);
  const seconds = (performance.now() - started) / 1_000;
  console.log(
    `${relative(process.cwd(), target)}: ${Math.round(bytes / 1_000)} kB in ${seconds.toFixed(1)} s; bundled Node.js: ${[...runtimes.keys()].join(', ') || 'none'}`,
  );
}

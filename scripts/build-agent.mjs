// npm run build:agent -- [DIR] [--node PATH]...
// Builds the agent and its CLI into dist/agent or the given directory: one entry point, a chunk per
// command, the packs, and the downloads that the server offers to enrolling hosts. The result runs
// without node_modules. Each --node adds a download for hosts without Node.js; dist/agent also
// gets those of earlier builds and the running Node.js.
import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { chmod, cp, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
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
  withOneByteCharacters,
} from './lib/agent-bundle.mjs';
import { packAgent } from './lib/agent-manifest.mjs';
import { packRuntimes, storedRuntimes } from './lib/node-runtime.mjs';

const COLLECTORS = 'all-collectors';
/** For the chunk with esbuild's helper, through which CommonJS libraries load Node's modules. */
const REQUIRE =
  "import{createRequire as __createRequire}from'node:module';const require=__createRequire(import.meta.url);";

const root = fileURLToPath(new URL('..', import.meta.url));
const { target, runtimes } = readOptions();
// Build in a sibling directory and rename it, so that a running agent keeps its files meanwhile.
const fresh = `${target}.new`;
const started = performance.now();

const { version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
const packs = await packNames();
const code = await codeFiles();
const collectors = code.filter(({ folder }) => folder === 'collectors');
await rm(fresh, { recursive: true, force: true });
const { outputFiles } = await build({
  ...agentBundle,
  entryPoints: Object.fromEntries([
    ['opsbro', 'agent/main.ts'],
    ['validation-worker', 'agent/validation-worker.ts'],
    [`chunks/${COLLECTORS}`, COLLECTORS],
    ...code.filter((one) => !collectors.includes(one)).map(({ path }) => [path, `${path}.ts`]),
  ]),
  outdir: fresh,
  outExtension: { '.js': '.mjs' },
  chunkNames: 'chunks/[name]-[hash]',
  splitting: true,
  format: 'esm',
  define: await buildConstants(version),
  plugins: [collectorsModule(), ...sizePlugins()],
  write: false,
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

async function codeFiles() {
  const folders = packs.flatMap((pack) => CODE_FOLDERS.map((folder) => ({ pack, folder })));
  const perFolder = folders.map(async ({ pack, folder }) =>
    (await codeNames(pack, folder)).map((name) => ({
      folder,
      path: `packs/${pack}/${folder}/${name}`,
    })),
  );
  return (await Promise.all(perFolder)).flat();
}

/**
 * All collectors are loaded together, so they share one module. As separate entry points, they
 * would split the shared code into hundreds of chunks, each of which costs memory.
 */
function collectorsModule() {
  const lines = collectors.map(({ path }, at) => `export { default as c${at} } from './${path}';`);
  return {
    name: COLLECTORS,
    /** @param {import('esbuild').PluginBuild} build */
    setup({ onResolve, onLoad }) {
      const filter = new RegExp(`^${COLLECTORS}$`);
      onResolve({ filter }, ({ path }) => ({ path, namespace: COLLECTORS }));
      onLoad({ filter, namespace: COLLECTORS }, () => ({
        contents: lines.join('\n'),
        resolveDir: root,
      }));
    },
  };
}

async function writeCode() {
  // Node caches modules by URL, so a running agent loads a new build only under a new name.
  const shared = outputFiles.find(({ path }) => path.endsWith(`${COLLECTORS}.mjs`));
  const hash = createHash('sha256')
    .update(shared?.text ?? '')
    .digest('hex');
  const chunk = `chunks/${COLLECTORS}-${hash.slice(0, 8)}.mjs`;
  const files = [
    ...outputFiles.map(({ path, text }) => ({
      path: path === shared?.path ? join(fresh, chunk) : path,
      text: text.includes('typeof require') ? text.replace(/^(?:#!.*\n)?/, `$&${REQUIRE}`) : text,
    })),
    ...collectors.map(({ path }, at) => ({
      path: join(fresh, `${path}.mjs`),
      text: `export{c${at} as default}from"../../../${chunk}";\n`,
    })),
  ];
  for (const { path, text } of files) {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, withOneByteCharacters(text));
  }
}

async function finish() {
  await writeCode();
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
  const bytes = outputFiles.reduce((sum, { contents }) => sum + contents.length, 0);
  const seconds = (performance.now() - started) / 1_000;
  console.log(
    `${relative(process.cwd(), target)}: ${Math.round(bytes / 1_000)} kB in ${seconds.toFixed(1)} s; bundled Node.js: ${[...runtimes.keys()].join(', ') || 'none'}`,
  );
}

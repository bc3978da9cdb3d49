// Builds dist/agent/opsbro-<platform>, a single executable with the running Node.js binary and the
// packs. The .deb and .rpm packages install it. See
// https://nodejs.org/docs/latest-v26.x/api/single-executable-applications.html
import { execFile } from 'node:child_process';
import { chmod, mkdir, mkdtemp, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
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

const root = fileURLToPath(new URL('..', import.meta.url));
const directory = resolve(process.argv[2] ?? join(root, 'dist', 'agent'));
const platform = `${process.platform}-${process.arch}`;
const target = join(directory, `opsbro-${platform}`);
const started = performance.now();

const { version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
const work = await mkdtemp(join(tmpdir(), 'opsbro-executable-'));
try {
  await bundle(join(work, 'main.cjs'));
  const fresh = `${target}.new`;
  await mkdir(directory, { recursive: true });
  await promisify(execFile)(process.execPath, ['--build-sea', await seaConfig(fresh)]);
  await chmod(fresh, 0o755);
  await rename(fresh, target);
} finally {
  await rm(work, { recursive: true, force: true });
}
const { size } = await stat(target);
console.log(
  `${relative(process.cwd(), target)}: ${mb(size)} in ${((performance.now() - started) / 1_000).toFixed(1)} s`,
);

/** @param {string} outfile */
async function bundle(outfile) {
  await build({
    ...agentBundle,
    entryPoints: ['agent/executable.ts'],
    outfile,
    // A single executable embeds one CommonJS script.
    format: 'cjs',
    // Project files use import.meta.url only outside the executable.
    define: { ...(await buildConstants(version)), 'import.meta.url': '"file:///"' },
    plugins: [builtInPacks(), ...sizePlugins()],
  });
  await writeFile(outfile, withOneByteCharacters(await readFile(outfile, 'utf8')));
}

/** Populates the table of embedded packs, which is empty in other builds. */
function builtInPacks() {
  return {
    name: 'built-in-packs',
    /** @param {import('esbuild').PluginBuild} build */
    setup({ onLoad }) {
      onLoad({ filter: /[\\/]agent[\\/]packs[\\/]built-in-packs\.ts$/ }, async () => ({
        contents: await packTable(),
        resolveDir: root,
        loader: 'ts',
      }));
    },
  };
}

async function packTable() {
  const packs = (await packNames()).map(async (pack) => {
    const texts = Object.fromEntries(
      await Promise.all(
        (await definitionFiles(pack)).map(async (file) => [
          file,
          await readFile(join(root, 'packs', pack, file), 'utf8'),
        ]),
      ),
    );
    const code = CODE_FOLDERS.map(async (folder) => {
      const imports = (await codeNames(pack, folder)).map(
        (name) => `${JSON.stringify(name)}:()=>import('./packs/${pack}/${folder}/${name}')`,
      );
      return `${folder}:{${imports}}`;
    });
    return `${JSON.stringify(pack)}:{texts:${JSON.stringify(texts)},${await Promise.all(code)}}`;
  });
  return `export const builtInPacks={${await Promise.all(packs)}};`;
}

/** @param {string} output the executable to write */
async function seaConfig(output) {
  const path = join(work, 'sea.json');
  const config = {
    main: join(work, 'main.cjs'),
    output,
    disableExperimentalSEAWarning: true,
  };
  await writeFile(path, JSON.stringify(config));
  return path;
}

/** @param {number} bytes */
function mb(bytes) {
  return `${Math.round(bytes / 1e6)} MB`;
}

import { existsSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join, posix } from 'node:path';
import { build } from 'esbuild';
import { root } from '../lib/set-up.mjs';

/** Imported only when the server runs from TypeScript sources. */
const BUILD_ONLY = ['esbuild'];
/** An optional accelerator of ws, with binaries for all common platforms and a JavaScript fallback. */
const OPTIONAL = ['bufferutil'];

const LICENCE = /\/(licen[cs]e|notice|copying)[^/]*$/i;
const UNUSED = [
  /\.(map|md|[cm]?tsx?)$/,
  /\/(\.[^/]+|__tests__|tests?)$/,
  /\.test\.[cm]?js$/,
  /\/sql\.js\/dist\/(?!sql-asm-memory-growth\.js$)/,
  /\/@prisma\/client\/runtime\/query_compiler_(?!fast_bg\.postgresql\.)/,
  /\/next\/dist\/(bundle-analyzer|docs|esm)$/,
  /\/next\/dist\/compiled\/([^/]*-experimental|babel|babel-packages|terser|webpack)$/,
  /\/next\/dist\/compiled\/next-server\/.*(-experimental\.|\.dev\.js$)/,
];

/** @param {string} path a file or directory of a package, starting with `node_modules/` */
export function isRuntimeFile(path) {
  return LICENCE.test(path) || !UNUSED.some((pattern) => pattern.test(path));
}

/**
 * The packages that the built server imports, with their required dependencies. Optional
 * dependencies are omitted, which keeps the result independent of the platform.
 * @returns {Promise<string[]>} directories relative to the checkout
 */
export async function runtimePackages() {
  const names = [...(await serverImports()), ...OPTIONAL];
  const directories = new Set(names.map((name) => locate(name, '.')));
  // Iteration also visits the entries that the loop adds.
  for (const directory of directories) {
    const manifest = JSON.parse(readFileSync(join(root, directory, 'package.json'), 'utf8'));
    for (const name of requiredBy(manifest)) directories.add(locate(name, directory));
  }
  return [...directories];
}

/** @returns {Promise<string[]>} package names */
async function serverImports() {
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: ['dist/server/*.mjs'],
    outdir: 'dist',
    format: 'esm',
    metafile: true,
    write: false,
  });
  return Object.values(metafile.outputs)
    .flatMap(({ imports }) => imports.map(({ path }) => path))
    .filter((path) => !path.startsWith('.') && !isBuiltin(path))
    .map((path) => path.split('/', path.startsWith('@') ? 2 : 1).join('/'))
    .filter((name) => !BUILD_ONLY.includes(name));
}

/**
 * @param {{ dependencies?: object, peerDependencies?: object, peerDependenciesMeta?: Record<string, { optional?: boolean }> }} manifest
 * @returns {string[]}
 */
function requiredBy({ dependencies = {}, peerDependencies = {}, peerDependenciesMeta = {} }) {
  const peers = Object.keys(peerDependencies).filter(
    (name) => !peerDependenciesMeta[name]?.optional,
  );
  return [...Object.keys(dependencies), ...peers].filter(
    (name) => name !== 'typescript' && !name.startsWith('@types/'),
  );
}

/** Finds a package the way Node does. @param {string} name @param {string} from */
function locate(name, from) {
  for (let directory = from; ; directory = posix.dirname(directory)) {
    const candidate = posix.join(directory, 'node_modules', name);
    if (existsSync(join(root, candidate, 'package.json'))) return candidate;
    if (directory === '.')
      throw new Error(`Package ${name}, required by ${from}, is missing. Run npm ci.`);
  }
}

import { chmodSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { build } from 'esbuild';
import { root } from '../lib/set-up.mjs';
import { isRuntimeFile, runtimePackages } from './runtime-packages.mjs';

const target = join(root, 'dist/package');

const BUILT = ['dist/agent', 'dist/server', '.next'];
const ASSETS = [
  'examples',
  'prisma',
  'public',
  'agent/v8-flags.json',
  'server/v8-flags.json',
  'server/malloc-settings.json',
];
const EXCLUDED = [
  /^\.next\/(\.opsbro-stamp|build|cache|dev|diagnostics|trace|trace-build|turbopack|types)$/,
  /^\.next\/.*\.(map|nft\.json)$/,
  // The output of build:executable.
  /^dist\/agent\/opsbro-\w+-\w+$/,
];

/**
 * Assembles dist/package: a built checkout reduced to what runs, with its own node_modules.
 * Installing the same packages as npm dependencies would add compilers and unused database engines.
 */
export async function assemblePackage() {
  rmSync(target, { recursive: true, force: true });
  for (const path of [...BUILT, ...ASSETS]) {
    copy(path, (file) => !EXCLUDED.some((pattern) => pattern.test(file)));
  }
  for (const path of await runtimePackages()) copy(path, isRuntimeFile);
  await build({
    entryPoints: [join(root, 'scripts/lib/launcher.mjs')],
    outfile: join(target, 'scripts/lib/launcher.mjs'),
    bundle: true,
    format: 'esm',
    platform: 'node',
  });
  const { name, version, type } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  writeFileSync(join(target, 'package.json'), `${JSON.stringify({ name, version, type })}\n`);
  prepareTemplate(join(target, 'dist/server/empty-database'));
}

/**
 * @param {string} path relative to the checkout
 * @param {(path: string) => boolean} include receives POSIX paths relative to the checkout
 */
function copy(path, include) {
  cpSync(join(root, path), join(target, path), {
    recursive: true,
    filter: (source) => include(relative(root, source).replaceAll(sep, '/')),
  });
}

/**
 * Makes the empty database readable for every user, and marks the empty directories that
 * PostgreSQL needs and npm would drop.
 * @param {string} directory
 */
function prepareTemplate(directory) {
  const entries = readdirSync(directory, { withFileTypes: true });
  if (entries.length === 0) writeFileSync(join(directory, '.keep'), '');
  for (const entry of entries) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) prepareTemplate(path);
    else chmodSync(path, 0o644);
  }
}

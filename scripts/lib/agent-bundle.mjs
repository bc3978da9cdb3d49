import { readdir, readFile } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { buildCommit } from './build-commit.mjs';
import { NODE_MIN, root } from './set-up.mjs';

/** Options shared by the agent's module and single-executable builds. */
export const agentBundle = {
  absWorkingDir: root,
  bundle: true,
  /** @type {'node'} */
  platform: 'node',
  // A signed upgrade keeps the Node.js that an earlier release was installed on.
  target: 'node20',
  // Identifiers are preserved for readable stack traces.
  minifySyntax: true,
  minifyWhitespace: true,
  /** @type {'none'} */
  legalComments: 'none',
  /** @type {'ascii'} */
  charset: 'ascii',
  /** @type {'warning'} */
  logLevel: 'warning',
};

/**
 * Constants that both builds insert into the program.
 * @param {string} version
 * @returns {Promise<Record<string, string>>}
 */
export async function buildConstants(version) {
  const install = await readFile(join(root, 'agent/cli/service/install.sh'), 'utf8');
  const deploy = await readFile(join(root, 'agent/cli/deploy/deploy.sh'), 'utf8');
  return {
    OPSBRO_VERSION: JSON.stringify(version),
    OPSBRO_COMMIT: JSON.stringify(buildCommit(root)),
    OPSBRO_DEPLOY_SCRIPT: JSON.stringify(install.replace('@nodeMin@', NODE_MIN.join('.')) + deploy),
  };
}

/**
 * V8 keeps a script's source in the heap, with two bytes per character if any is outside Latin-1.
 * esbuild's `charset` does not escape those in regular expressions.
 * @param {string} code
 */
export function withOneByteCharacters(code) {
  return code.replace(/\\.|[\u0100-\uffff]/gs, (found) =>
    found.length === 1 ? `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}` : found,
  );
}

/** Drops zod's 50 unused locales (300 kB). */
function withoutLocales() {
  return {
    name: 'without-locales',
    /** @param {import('esbuild').PluginBuild} build */
    setup({ onLoad }) {
      onLoad({ filter: /[\\/]zod[\\/]v4[\\/]locales[\\/]index\.js$/ }, () => ({
        contents: 'export {}',
      }));
    },
  };
}

/** Unused data bundled with mysql2: 175 kB and 420 kB out of 1 MB. */
const UNUSED_TABLES = [
  // The certificates of Amazon's databases, for `ssl: 'Amazon RDS'`.
  {
    filter: /[\\/]aws-ssl-profiles[\\/]lib[\\/]index\.js$/,
    contents: 'module.exports = { ca: [] }',
  },
  // Double-byte encodings. The agent's connections use UTF-8.
  { filter: /[\\/]iconv-lite[\\/]encodings[\\/]dbcs-data\.js$/, contents: 'module.exports = {}' },
];

/**
 * Optional native accelerators of ws and msgpackr. Monitored hosts usually lack them, and loading
 * them where present costs memory.
 */
const ACCELERATORS = /^(?:bufferutil|utf-8-validate|msgpackr-extract)$/;

/** Optional modules of the MongoDB driver, which it would otherwise look for on the host. */
const MONGODB_EXTRAS =
  /^(?:kerberos|snappy|socks|gcp-metadata|mongodb-client-encryption|@mongodb-js\/zstd|@aws-sdk\/credential-providers)$/;

function withoutAccelerators() {
  return {
    name: 'without-accelerators',
    /** @param {import('esbuild').PluginBuild} build */
    setup({ onResolve, onLoad }) {
      for (const filter of [ACCELERATORS, MONGODB_EXTRAS])
        onResolve({ filter }, ({ path }) => ({ path, namespace: 'absent' }));
      onLoad({ filter: /./, namespace: 'absent' }, ({ path }) => ({
        contents: `throw new Error('${path} is not part of this program')`,
      }));
    },
  };
}

function withoutUnusedTables() {
  return {
    name: 'without-unused-tables',
    /** @param {import('esbuild').PluginBuild} build */
    setup({ onLoad }) {
      for (const { filter, contents } of UNUSED_TABLES) onLoad({ filter }, () => ({ contents }));
      // Probes for Cloudflare Workers with `Response`, which on Node.js 20 loads all of `fetch`.
      onLoad({ filter: /[\\/]pg[\\/]lib[\\/]stream\.js$/ }, async ({ path }) => ({
        contents: (await readFile(path, 'utf8')).replace(
          'if (isCloudflareRuntime())',
          'if (false)',
        ),
      }));
      // Probes for a debug colouring library, which causes a warning in the single executable.
      onLoad({ filter: /[\\/]mysql2[\\/]lib[\\/]helpers\.js$/ }, async ({ path }) => ({
        contents: (await readFile(path, 'utf8')).replace(
          /require\(`cardinal.*?`\)\.highlight/,
          '(text) => text',
        ),
      }));
    },
  };
}

/** With `{ z }`, esbuild keeps all of zod (2 MB of memory). `* as z` allows tree shaking. */
function shakenZod() {
  return {
    name: 'shaken-zod',
    /** @param {import('esbuild').PluginBuild} build */
    setup({ onLoad }) {
      onLoad({ filter: /[\\/](?:agent|common|packs)[\\/].*\.ts$/ }, async ({ path }) => ({
        contents: (await readFile(path, 'utf8')).replace(
          "import { z } from 'zod';",
          "import * as z from 'zod';",
        ),
        loader: 'ts',
      }));
    },
  };
}

/**
 * Importing one of Node's modules evaluates all of its lazy exports. For these two, that loads
 * the root certificates and, from Node.js 22, all of `fetch`. `require` leaves them lazy.
 */
function lazyNodeExports() {
  return {
    name: 'lazy-node-exports',
    /** @param {import('esbuild').PluginBuild} build */
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^node:(?:http|tls)$/ }, ({ path, kind }) =>
        kind === 'import-statement' ? { path, namespace: 'required' } : undefined,
      );
      onLoad({ filter: /./, namespace: 'required' }, ({ path }) => ({
        contents: `module.exports = require('${path}')`,
      }));
    },
  };
}

/** Size-reduction plugins for both builds. */
export function sizePlugins() {
  return [
    withoutLocales(),
    withoutUnusedTables(),
    withoutAccelerators(),
    shakenZod(),
    lazyNodeExports(),
  ];
}

/** @returns {Promise<string[]>} the names of the packs of this project */
export async function packNames() {
  const entries = await readdir(join(root, 'packs'), { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

/** Pack directories with code that the agent imports by name. */
export const CODE_FOLDERS = /** @type {const} */ (['collectors', 'functions', 'handlers']);

/**
 * @param {string} pack
 * @param {typeof CODE_FOLDERS[number]} folder
 * @returns {Promise<string[]>} the names of its collectors, functions or handlers
 */
export async function codeNames(pack, folder) {
  const files = await readdir(join(root, 'packs', pack, folder)).catch(() => []);
  return files.filter((file) => file.endsWith('.ts')).map((file) => file.slice(0, -3));
}

/**
 * @param {string} pack
 * @returns {Promise<string[]>} its manifest, parameters, detectors, checks, dashboards and templates
 */
export async function definitionFiles(pack) {
  const files = await readdir(join(root, 'packs', pack), { recursive: true });
  return files
    .map((file) => file.replaceAll(sep, '/'))
    .filter((file) => /\.(?:yaml|tpl)$/.test(file))
    .sort();
}

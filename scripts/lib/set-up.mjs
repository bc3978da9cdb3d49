// Installs and builds whatever is missing or outdated.
// The default import lets a Node.js without `statfsSync` reach the version check.
import fs, { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isSourceCheckout } from '../../common/node/install-layout.mjs';
import { buildCommit } from './build-commit.mjs';
import { command } from './command.mjs';
import { fingerprint } from './fingerprint.mjs';
import { ScriptError, stage } from './stages.mjs';

export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
/** False in an installed package, which is prebuilt and may be read-only. */
export const isCheckout = isSourceCheckout(root);

export const NODE_MIN = [20, 19];
const INSTALL_BYTES = 1_500 * 1024 * 1024;

/**
 * A build product that is rebuilt when its sources change.
 * @typedef {object} Product
 * @property {string} name
 * @property {string} stamp file that holds the fingerprint of the sources that it was made from
 * @property {readonly string[]} sources
 * @property {() => Promise<void>} make
 */

/** @type {Product} */
const packages = {
  name: 'dependencies',
  stamp: 'node_modules/.opsbro-stamp',
  sources: ['package-lock.json'],
  make() {
    checkSpace(INSTALL_BYTES, 'to install its dependencies');
    // Overrides settings inherited from an outer `npm install -g` or `npm pack --dry-run`.
    const local = ['--global=false', '--location=project', '--dry-run=false', '--include=dev'];
    return command('npm', ['ci', '--no-audit', '--no-fund', '--ignore-scripts', ...local], {
      cwd: root,
      // The build needs dev dependencies, regardless of the environment.
      env: { NODE_ENV: 'development' },
      failure: 'Failed to install dependencies (npm ci).',
    });
  },
};

const databaseClient = scripted('database client', 'scripts/prisma-generate.mjs', [
  'prisma/schema.prisma',
  'prisma.config.ts',
]);

const agent = scripted('agent', 'scripts/build-agent.mjs', [
  'agent',
  'common',
  'packs',
  'scripts/lib',
]);

const server = scripted('server', 'scripts/build-server.mjs', ['server', 'common', 'prisma']);

const client = scripted('client', 'scripts/build-client.mjs', [
  'server/api/client',
  'server/api/openapi/openapi.json',
  'scripts/lib/client-types.mjs',
]);

/** @type {Product} */
const pages = {
  name: 'dashboard',
  stamp: 'dist/.pages-stamp',
  sources: [
    ...['app', 'common', 'public', 'server', 'prisma/schema.prisma', 'next.config.ts'],
    ...['postcss.config.ts', 'tsconfig.json', 'package-lock.json', 'scripts/compress-pages.mjs'],
  ],
  async make() {
    await command(process.execPath, ['node_modules/next/dist/bin/next', 'build'], {
      cwd: root,
      env: { NODE_ENV: 'production', NEXT_TELEMETRY_DISABLED: '1' },
      failure: 'Failed to build the dashboard (next build).',
    });
    await command(process.execPath, ['scripts/compress-pages.mjs'], {
      cwd: root,
      failure: 'Failed to compress the dashboard assets.',
    });
  },
};

/**
 * @param {string} name
 * @param {string} script
 * @param {readonly string[]} sources
 * @returns {Product}
 */
function scripted(name, script, sources) {
  return {
    name,
    stamp: `dist/.${name.replace(' ', '-')}-stamp`,
    sources: [...sources, script, 'package.json', 'package-lock.json'],
    make: () =>
      command(process.execPath, [script], {
        cwd: root,
        failure: `Failed to build the ${name} (${script}).`,
      }),
  };
}

/** @returns {string} the version of this project */
export function projectVersion() {
  return JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version;
}

/** Rejects an outdated Node.js before it causes obscure errors. */
export function checkNode() {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  const [needMajor = 0, needMinor = 0] = NODE_MIN;
  if (major > needMajor || (major === needMajor && minor >= needMinor)) return;
  throw new ScriptError(
    `OpsBro requires Node.js ${NODE_MIN.join('.')} or newer, but found ${process.versions.node} (${process.execPath}). Install a newer version from https://nodejs.org.`,
  );
}

/** Runs `npm ci` unless node_modules matches the lock file. */
export function installPackages() {
  return makeTogether([packages]);
}

/** Installs and generates what the server needs to run from source. */
export async function setUpSources() {
  await installPackages();
  await makeTogether([databaseClient]);
}

/** Builds the agent if it is outdated. */
export function buildAgent() {
  return makeTogether([agent]);
}

/** Installs, generates and builds whatever is missing or outdated. */
export async function setUp() {
  await setUpSources();
  await makeTogether([agent, server, client, pages]);
  warnWithoutRuntime();
}

function warnWithoutRuntime() {
  const { executables } = JSON.parse(readFileSync(join(root, 'dist/agent/manifest.json'), 'utf8'));
  if (executables.length > 0) return;
  process.stderr.write(
    `  New hosts need their own Node.js, because ${process.execPath} is not a self-contained Linux build.\n  To bundle one from nodejs.org, run "npm run build:agent -- --node PATH/bin/node".\n`,
  );
}

/**
 * Builds all outdated `products` in one stage.
 * @param {readonly Product[]} products
 */
async function makeTogether(products) {
  const wanted = products
    .map((product) => ({ product, mark: wantedMark(product) }))
    .filter(({ product, mark }) => markOf(product) !== mark);
  if (wanted.length === 0) return;
  const names = wanted.map(({ product }) => product.name).join(', ');
  await stage(names, async () => {
    const makings = wanted.map(async ({ product, mark }) => {
      await product.make();
      const file = join(root, product.stamp);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, mark);
    });
    // Wait for all builds before reporting a failure, so that none is left running.
    const ends = await Promise.allSettled(makings);
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  });
}

/** @param {Product} product */
function wantedMark(product) {
  const containsCommit = product === agent || product === server;
  return fingerprint(root, product.sources) + (containsCommit ? buildCommit(root) : '');
}

/** @param {Product} product */
function markOf({ stamp }) {
  const file = join(root, stamp);
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
}

/**
 * @param {number} bytesMin
 * @param {string} purpose
 */
function checkSpace(bytesMin, purpose) {
  const { bavail, bsize } = fs.statfsSync(root);
  const free = bavail * bsize;
  if (free >= bytesMin) return;
  throw new ScriptError(
    `Not enough disk space in ${root}: ${mib(free)} free. OpsBro needs ${mib(bytesMin)} ${purpose}. Free some space and try again.`,
  );
}

/** @param {number} bytes */
function mib(bytes) {
  return `${Math.floor(bytes / 1024 / 1024)} MiB`;
}

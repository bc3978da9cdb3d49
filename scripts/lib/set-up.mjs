// Installs and builds whatever is missing or outdated.
// The default import lets a Node.js without `statfsSync` reach the version check.
import fs, { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isSourceCheckout } from '../../common/node/install-layout.mjs';
import { buildCommit } from './build-commit.mjs';
import { allFinished, command } from './command.mjs';
import { fingerprint } from './fingerprint.mjs';
import { installGroups, removePackages } from './install-groups.mjs';
import { uncompressedAssets } from './page-compression.mjs';
import { ScriptError, stage } from './stages.mjs';

export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
/** False in an installed package, which is prebuilt and may be read-only. */
export const isCheckout = isSourceCheckout(root);

export const NODE_MIN = [26, 0];
const INSTALL_BYTES = 1_500 * 1024 * 1024;
const PACKAGES_STAMP = 'node_modules/.opsbro-stamp';

/**
 * A build product that is rebuilt when its sources change.
 * @typedef {object} Product
 * @property {string} name
 * @property {string} stamp file that holds the fingerprint of the sources that it was made from
 * @property {readonly string[]} sources
 * @property {Product} [after] is built first, if it is outdated too
 * @property {() => Promise<void>} make
 */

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

/** @type {Product} */
const server = {
  ...scripted('server', 'scripts/build-server.mjs', [
    'server',
    'common',
    'prisma',
    'scripts/lib/bundled-licences.mjs',
  ]),
  after: databaseClient,
};

/** @type {Product} */
const client = {
  ...scripted('client', 'scripts/build-client.mjs', [
    'server/api/client',
    'server/api/openapi/openapi.json',
    'scripts/lib/bundled-licences.mjs',
    'scripts/lib/client-types.mjs',
  ]),
  after: databaseClient,
};

/** @type {Product} */
const pages = {
  name: 'dashboard',
  stamp: '.next/.opsbro-stamp',
  sources: [
    ...['app', 'common', 'public', 'server', 'prisma/schema.prisma', 'next.config.ts'],
    ...[
      'postcss.config.ts',
      'tsconfig.json',
      'package-lock.json',
      'scripts/lib/page-compression.mjs',
    ],
  ],
  make: () =>
    command(process.execPath, ['node_modules/next/dist/bin/next', 'build'], {
      cwd: root,
      env: {
        NODE_ENV: 'production',
        NEXT_TELEMETRY_DISABLED: '1',
        // See next.config.ts.
        IS_FIRST_BUILD: String(!existsSync(join(root, '.next'))),
      },
      failure: 'Failed to build the dashboard (next build).',
    }),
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

/** Installs all packages, unless node_modules matches the lock file. */
export function installPackages() {
  return install({ needsTools: true });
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
  await installPackages();
  await makeTogether([databaseClient, agent, server, client, pages]);
  await compressPages();
  warnWithoutRuntime();
}

/** Like `setUp`, without test and lint tools and compressed dashboard assets. */
export async function setUpForStart() {
  await install({ needsTools: false });
  await makeTogether([databaseClient, agent, server, client, pages]);
  warnWithoutRuntime();
}

/** @param {{ needsTools: boolean }} options */
async function install({ needsTools }) {
  const withoutTools = fingerprint(root, ['package-lock.json']);
  const withTools = `${withoutTools} tools`;
  const found = readStamp(PACKAGES_STAMP);
  const isCurrent = found === withoutTools;
  if (found === withTools || (isCurrent && !needsTools)) return;
  // A checkout that has the tools keeps them.
  const hasTools = needsTools || existsSync(join(root, 'node_modules/vitest'));
  /** @type {import('./package-groups.mjs').Group[]} */
  const groups = isCurrent ? [] : ['dashboard', 'server'];
  if (hasTools) groups.push('tools');
  await stage(isCurrent ? 'test and lint tools' : 'dependencies', async (show) => {
    if (!isCurrent) {
      removeStamp(PACKAGES_STAMP);
      removePackages(root);
      checkSpace(INSTALL_BYTES, 'to install its dependencies');
    }
    await installGroups(root, groups, () => {
      removeStamp(PACKAGES_STAMP);
      show('retried with a single npm ci');
    });
    writeStamp(PACKAGES_STAMP, hasTools ? withTools : withoutTools);
  });
}

async function compressPages() {
  if (uncompressedAssets(root).length === 0) return;
  await stage('compressed assets', () =>
    command(process.execPath, ['scripts/compress-pages.mjs', root], {
      cwd: root,
      failure: 'Failed to compress the dashboard assets.',
    }),
  );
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
 * @param {readonly Product[]} products each after the one that it needs
 */
async function makeTogether(products) {
  /** @type {Map<string, string>} */
  const digests = new Map();
  const commit = buildCommit(root);
  const wanted = products
    .map((product) => {
      const containsCommit = product === agent || product === server;
      const mark = fingerprint(root, product.sources, digests) + (containsCommit ? commit : '');
      return { product, mark };
    })
    .filter(({ product, mark }) => readStamp(product.stamp) !== mark);
  if (wanted.length === 0) return;
  const names = wanted.map(({ product }) => product.name).join(', ');
  await stage(names, () => {
    /** @type {Map<Product | undefined, Promise<void>>} */
    const builds = new Map();
    for (const { product, mark } of wanted) {
      builds.set(product, build(product, mark, builds.get(product.after)));
    }
    return allFinished([...builds.values()]);
  });
}

/**
 * @param {Product} product
 * @param {string} mark
 * @param {Promise<void> | undefined} prerequisite
 */
async function build(product, mark, prerequisite) {
  await prerequisite;
  // An interrupted build must not pass for the previous one.
  removeStamp(product.stamp);
  await product.make();
  writeStamp(product.stamp, mark);
}

/** @param {string} stamp */
function readStamp(stamp) {
  const file = join(root, stamp);
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
}

/**
 * @param {string} stamp
 * @param {string} mark
 */
function writeStamp(stamp, mark) {
  const file = join(root, stamp);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, mark);
}

/** @param {string} stamp */
function removeStamp(stamp) {
  rmSync(join(root, stamp), { force: true });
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

import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { CURRENT, RELEASES, type Release } from './paths';

// These are names in the release commits. They do not follow moves in the working tree.
const FOLDERS = ['agent', 'common', 'packs', 'prisma', 'scripts', 'server'];
const FILES = ['package.json', 'package-lock.json', 'prisma.config.ts', 'tsconfig.json'];
const BUILD_COMMANDS = [
  ['scripts/prisma-generate.mjs'],
  // With an explicit directory, the build does not compress a Node.js runtime, which no test reads.
  ['scripts/build-agent.mjs', 'dist/agent'],
  ['scripts/build-server.mjs'],
];
/** Development tools and dashboard libraries, whose versions do not affect these builds. */
const NOT_RUN =
  /^(@(biomejs|types|tailwindcss|tanstack|fontsource-variable|opentelemetry|seriousme)\/|(ajv|axe-core|fast-check|knip|lucide-react|next|nuqs|pglite-\d+|playwright-core|postject|react|react-dom|smtp-server|tailwindcss|tsx|typescript|uplot|vite|vitest)$)/;

/** Builds the agent and server of each release from git history, unless they are cached. */
export default function buildReleases(): void {
  for (const release of RELEASES) install(release);
}

/** A release runs inside the checkout, whose packages it uses. Other clones copy its build. */
function install(release: Release): void {
  const { commit, installation } = release;
  const stamp = join(installation, 'built');
  if (existsSync(stamp) && hasReleasedDependencies(installation)) return;
  const cached = join(homedir(), '.cache/opsbro-releases', commit, buildFingerprint());
  if (existsSync(cached)) replaceDirectory(installation, cached);
  else {
    build(release);
    rmSync(dirname(cached), { recursive: true, force: true });
    replaceDirectory(cached, installation);
  }
  writeFileSync(stamp, '');
}

/** Covers what a build depends on besides its commit. */
function buildFingerprint(): string {
  return createHash('sha256')
    .update(process.version)
    .update(readFileSync(join(CURRENT, 'package-lock.json')))
    .update(readFileSync(import.meta.filename))
    .digest('hex');
}

/** An interrupted copy is not reused. */
function replaceDirectory(target: string, source: string): void {
  const draft = `${target}.draft`;
  for (const path of [target, draft]) rmSync(path, { recursive: true, force: true });
  mkdirSync(dirname(target), { recursive: true });
  run(CURRENT, 'cp', ['-a', source, draft]);
  renameSync(draft, target);
}

function build(release: Release): void {
  const { installation } = release;
  extract(release);
  if (!hasReleasedDependencies(installation))
    run(installation, 'npm', [
      'ci',
      '--include=dev',
      '--ignore-scripts',
      '--no-audit',
      '--no-fund',
    ]);
  for (const args of BUILD_COMMANDS) run(installation, process.execPath, args);
  disableDashboard(installation);
}

function extract({ commit, installation }: Release): void {
  if (spawnSync('git', ['cat-file', '-e', commit], { cwd: CURRENT }).status !== 0) {
    throw new Error(
      `Commit ${commit} was not found in ${CURRENT}. The upgrade tests need a full git clone; in a shallow clone, run "git fetch --unshallow".`,
    );
  }
  rmSync(installation, { recursive: true, force: true });
  mkdirSync(installation, { recursive: true });
  const archive = join(installation, 'source.tar');
  run(installation, 'git', ['-C', CURRENT, 'archive', '-o', archive, commit, ...FOLDERS, ...FILES]);
  run(installation, 'tar', ['-xf', archive]);
  rmSync(archive);
}

/**
 * The release shares the checkout's packages only while their versions match. Otherwise a newer
 * PGlite, for example, would write the old data and hide an incompatible change.
 */
function hasReleasedDependencies(installation: string): boolean {
  const read = (directory: string) =>
    JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  const { dependencies, devDependencies } = read(installation);
  const libraries = Object.entries(dependencies ?? devDependencies).filter(
    ([name]) => !NOT_RUN.test(name),
  );
  return libraries.every(([name, version]) => {
    const found = [installation, CURRENT]
      .map((root) => join(root, 'node_modules', name))
      .find(existsSync);
    return found !== undefined && read(found).version === version;
  });
}

/** The server does not start without Next. Pages store no data, so their slow build is skipped. */
function disableDashboard(installation: string): void {
  const files = {
    '.next/required-server-files.json': '{"config":{}}',
    'dist/server/node_modules/next/package.json': '{"main":"index.js"}',
    'dist/server/node_modules/next/index.js': `module.exports = () => ({
      async prepare() {},
      async close() {},
      getRequestHandler: () => (request, response) => response.writeHead(404).end(),
    });`,
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(installation, path)), { recursive: true });
    writeFileSync(join(installation, path), text);
  }
}

function run(cwd: string, program: string, args: readonly string[]): void {
  execFileSync(program, args, { cwd, stdio: ['ignore', 'ignore', 'inherit'] });
}

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { CURRENT, RELEASE, RELEASE_COMMIT } from './paths';

// These are names in the release commit. They do not follow moves in the working tree.
const FOLDERS = ['agent', 'common', 'packs', 'prisma', 'scripts', 'server'];
const FILES = ['package.json', 'package-lock.json', 'prisma.config.ts', 'tsconfig.json'];
const BUILD_SCRIPTS = ['prisma-generate', 'build-agent', 'build-server'];

/** Builds the agent and server of the release from git history, unless they are cached. */
export default function buildRelease(): void {
  const stamp = join(RELEASE, 'built');
  if (existsSync(stamp) && hasReleasedDependencies()) return;
  extract();
  if (!hasReleasedDependencies()) run('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund']);
  for (const name of BUILD_SCRIPTS) run(process.execPath, [join('scripts', `${name}.mjs`)]);
  disableDashboard();
  writeFileSync(stamp, '');
}

function extract(): void {
  if (spawnSync('git', ['cat-file', '-e', RELEASE_COMMIT], { cwd: CURRENT }).status !== 0) {
    throw new Error(
      `Commit ${RELEASE_COMMIT} was not found in ${CURRENT}. The upgrade tests need a full git clone; in a shallow clone, run "git fetch --unshallow".`,
    );
  }
  rmSync(RELEASE, { recursive: true, force: true });
  mkdirSync(RELEASE, { recursive: true });
  const archive = join(RELEASE, 'source.tar');
  run('git', ['-C', CURRENT, 'archive', '-o', archive, RELEASE_COMMIT, ...FOLDERS, ...FILES]);
  run('tar', ['-xf', archive]);
  rmSync(archive);
}

/**
 * The release shares the checkout's packages only while their versions match. Otherwise a newer
 * PGlite, for example, would write the old data and hide an incompatible change.
 */
function hasReleasedDependencies(): boolean {
  const read = (directory: string) =>
    JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  return Object.entries(read(RELEASE).dependencies).every(([name, version]) => {
    const found = [RELEASE, CURRENT]
      .map((root) => join(root, 'node_modules', name))
      .find(existsSync);
    return found !== undefined && read(found).version === version;
  });
}

/** The server does not start without Next. Pages store no data, so their slow build is skipped. */
function disableDashboard(): void {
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
    mkdirSync(dirname(join(RELEASE, path)), { recursive: true });
    writeFileSync(join(RELEASE, path), text);
  }
}

function run(program: string, args: readonly string[]): void {
  execFileSync(program, args, { cwd: RELEASE, stdio: ['ignore', 'ignore', 'inherit'] });
}

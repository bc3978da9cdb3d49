import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { exec } from './commands';

const PREFIX = 'usr/local';

export const hasRpm = spawnSync('rpmbuild', ['--version']).status === 0;

/** Fills a directory unless it exists. An interrupted build is not reused. */
export async function buildOnce(
  directory: string,
  build: (draft: string) => Promise<unknown>,
): Promise<string> {
  if (existsSync(directory)) return directory;
  const draft = `${directory}.draft`;
  rmSync(draft, { recursive: true, force: true });
  mkdirSync(draft, { recursive: true });
  await build(draft);
  renameSync(draft, directory);
  return directory;
}

/** @returns a `layer` for a host, in whose `/usr/local` npm has installed the tarball */
export async function serverLayer(packages: string, tarball: string): Promise<string> {
  const directory = await buildOnce(join(packages, 'server-layer'), (draft) => {
    const prefix = join(draft, 'root', PREFIX);
    mkdirSync(prefix, { recursive: true });
    const places = ['--prefix', prefix, '--cache', join(draft, 'cache')];
    return exec('npm', ['install', '--global', '--offline', ...places, tarball]);
  });
  return join(directory, 'root');
}

/** @returns the prefix into which npm has installed the tarball */
export async function installedServer(packages: string, tarball: string): Promise<string> {
  return join(await serverLayer(packages, tarball), PREFIX);
}

/** @returns the directory of the .deb, and the .rpm if it can be built */
export function agentPackages(packages: string): Promise<string> {
  const formats = hasRpm ? [] : ['--format', 'deb'];
  return buildOnce(join(packages, 'agent'), (draft) =>
    exec(process.execPath, ['scripts/build-linux-packages.mjs', '--out', draft, ...formats]),
  );
}

/** Copies a global installation to another prefix. */
export async function copyPrefix(from: string, to: string): Promise<void> {
  await exec('cp', ['-a', join(from, 'bin'), join(from, 'lib'), to]);
}

/** Copies the agent packages to `/srv` of a host. */
export async function copyAgentPackages(packages: string, root: string): Promise<void> {
  await exec('cp', ['-rT', await agentPackages(packages), join(root, 'srv')]);
}

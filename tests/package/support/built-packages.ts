import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { exec } from './commands';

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

/** @returns the prefix into which npm has installed the tarball */
export function installedServer(packages: string, tarball: string): Promise<string> {
  return buildOnce(join(packages, 'server'), (draft) =>
    exec('npm', [
      'install',
      '--global',
      '--offline',
      '--prefix',
      draft,
      '--cache',
      join(draft, 'cache'),
      tarball,
    ]),
  );
}

/** @returns the directory of the .deb, and the .rpm if it can be built */
export function agentPackages(packages: string): Promise<string> {
  const formats = hasRpm ? [] : ['--format', 'deb'];
  return buildOnce(join(packages, 'agent'), (draft) =>
    exec(process.execPath, ['scripts/build-linux-packages.mjs', '--out', draft, ...formats]),
  );
}

/** Copies the installed server to `/usr/local` of a host without npm. */
export async function copyServer(packages: string, tarball: string, root: string): Promise<void> {
  await copyPrefix(await installedServer(packages, tarball), join(root, 'usr/local'));
}

/** Copies a global installation to another prefix. */
export async function copyPrefix(from: string, to: string): Promise<void> {
  await exec('cp', ['-a', join(from, 'bin'), join(from, 'lib'), to]);
}

/** Copies the agent packages to `/srv` of a host. */
export async function copyAgentPackages(packages: string, root: string): Promise<void> {
  await exec('cp', ['-rT', await agentPackages(packages), join(root, 'srv')]);
}

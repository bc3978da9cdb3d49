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

/** Installs the tarball with npm, and copies the result to `/usr/local` of a host without npm. */
export async function copyServer(packages: string, tarball: string, root: string): Promise<void> {
  const prefix = await buildOnce(join(packages, 'server'), (draft) =>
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
  await exec('cp', ['-a', join(prefix, 'bin'), join(prefix, 'lib'), join(root, 'usr/local')]);
}

/** Copies the .deb, and the .rpm if it can be built, to `/srv` of a host. */
export async function copyAgentPackages(packages: string, root: string): Promise<void> {
  const formats = hasRpm ? [] : ['--format', 'deb'];
  const directory = await buildOnce(join(packages, 'agent'), (draft) =>
    exec(process.execPath, ['scripts/build-linux-packages.mjs', '--out', draft, ...formats]),
  );
  await exec('cp', ['-rT', directory, join(root, 'srv')]);
}

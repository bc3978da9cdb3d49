import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildOnce } from '../../package/support/built-packages';
import { exec } from '../../package/support/commands';
import buildReleases from '../../upgrade/support/build-release';
import { NEWEST_RELEASE } from '../../upgrade/support/paths';

const { installation } = NEWEST_RELEASE;

export function releasedVersion(): string {
  return JSON.parse(readFileSync(join(installation, 'package.json'), 'utf8')).version;
}

/** @returns the .deb of the newest release, built by that release's own scripts */
export async function releasedPackage(packages: string): Promise<string> {
  const directory = await buildOnce(join(packages, 'released-agent'), async (draft) => {
    buildReleases();
    const script = pathToFileURL(join(installation, 'scripts/package/linux-packages.mjs'));
    const { buildDeb, EXECUTABLE } = await import(script.href);
    const [work, payload] = [join(draft, 'work'), join(draft, 'payload')];
    await exec(process.execPath, ['scripts/build-executable.mjs', work], { cwd: installation });
    cpSync(join(work, 'opsbro-linux-x64'), join(payload, EXECUTABLE));
    await buildDeb({ payload, work, out: draft, version: releasedVersion(), release: '1' });
  });
  return debIn(directory);
}

export function debIn(directory: string): string {
  return join(directory, String(readdirSync(directory).find((name) => name.endsWith('.deb'))));
}

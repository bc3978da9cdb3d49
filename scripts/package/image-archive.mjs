import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { command } from '../lib/command.mjs';
import { projectVersion } from '../lib/set-up.mjs';

/** @type {Readonly<Record<string, string>>} */
export const IMAGE_PLATFORMS = { x64: 'linux/amd64', arm64: 'linux/arm64' };

/**
 * Builds the image from a release's Dockerfile and tarball, and adds an archive for `docker load`.
 * @param {string} release the directory of the release files
 * @param {string} architecture a key of `IMAGE_PLATFORMS`
 */
export async function saveImage(release, architecture) {
  const version = projectVersion();
  const archive = join(release, `opsbro-image-${version}-${architecture}.tar`);
  const tags = ['opsbro:latest', `opsbro:${version}`];
  const context = mkdtempSync(join(tmpdir(), 'opsbro-image-'));
  const options = { cwd: context, failure: `Failed to build the ${architecture} image.` };
  try {
    for (const name of ['Dockerfile', `opsbro-${version}.tgz`])
      copyFileSync(join(release, name), join(context, name));
    const flags = [
      `--platform=${IMAGE_PLATFORMS[architecture]}`,
      ...tags.map((tag) => `-t=${tag}`),
    ];
    await command('docker', ['build', ...flags, '.'], options);
    await command('docker', ['save', '--output', archive, ...tags], options);
    await command('gzip', [archive], options);
  } finally {
    rmSync(context, { recursive: true });
  }
}

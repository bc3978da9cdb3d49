import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { AppError, messageOf } from '@/common/base/errors';
import {
  ANY_PLATFORM,
  type BuildFile,
  type BuildKind,
  type BuildManifest,
  buildFileLabel,
  buildManifest,
} from '@/common/fleet/agent-build';
import { measureFile } from '@/common/node/signed-build';

/** The names that the build scripts give to their files. */
const NAMES: Readonly<Record<BuildKind, RegExp>> = {
  archive: /^opsbro-agent-(?<version>\d.*)-[0-9a-f]{12}\.tar\.gz$/,
  bundle: /^opsbro-linux-(?<cpu>\w+(?:-musl)?)-(?<version>\d.*)-[0-9a-f]{12}\.tar\.gz$/,
  deb: /^opsbro-agent_(?<version>\d.*)-\d+_(?<cpu>\w+)\.deb$/,
  rpm: /^opsbro-agent-(?<version>\d.*)-\d+\.(?<cpu>\w+)\.rpm$/,
};

/** The package managers' names for the CPUs. */
const CPUS: Readonly<Record<string, string>> = { amd64: 'x64', x86_64: 'x64', aarch64: 'arm64' };

/**
 * Lists the agent's release files in a directory, with their checksums.
 * @throws {AppError} unless they belong to one version, with one file per kind and platform
 */
export async function describeRelease(directory: string): Promise<BuildManifest> {
  const found = namesIn(directory).flatMap(identify);
  const [version, ...others] = new Set(found.map((file) => file.version));
  if (version === undefined) {
    throw new AppError(
      'NOT_FOUND',
      `${directory} has no agent archive, .deb or .rpm. Copy the release files there under their original names.`,
    );
  }
  if (others.length > 0) {
    throw new AppError(
      'INVALID',
      `${directory} has files of ${[version, ...others].join(' and ')}. Use one directory per version.`,
    );
  }
  const files: BuildFile[] = [];
  for (const { name, kind, platform } of found) {
    const twin = files.find((file) => file.kind === kind && file.platform === platform);
    if (twin !== undefined) {
      throw new AppError(
        'INVALID',
        `${twin.name} and ${name} in ${directory} are both "${buildFileLabel(twin)}". Remove one.`,
      );
    }
    files.push({ name, kind, platform, ...(await measureFile(join(directory, name))) });
  }
  return checked({ version, files }, directory);
}

function checked(manifest: BuildManifest, directory: string): BuildManifest {
  const [issue] = buildManifest.safeParse(manifest).error?.issues ?? [];
  if (issue === undefined) return manifest;
  const [, at = 0, field = 'version'] = issue.path;
  const path = join(directory, manifest.files[Number(at)]?.name ?? '');
  throw new AppError('INVALID', `Cannot sign ${path}: ${String(field)}: ${issue.message}.`);
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory).sort();
  } catch (cause) {
    throw new AppError('NOT_FOUND', `Cannot read ${directory}: ${messageOf(cause)}.`, { cause });
  }
}

function identify(name: string) {
  return Object.entries(NAMES).flatMap(([kind, pattern]) => {
    const { version, cpu } = pattern.exec(name)?.groups ?? {};
    if (version === undefined) return [];
    const platform = cpu === undefined ? ANY_PLATFORM : `linux-${CPUS[cpu] ?? cpu}`;
    // Packages write a pre-release with a tilde.
    return [{ name, kind, platform, version: version.replaceAll('~', '-') }];
  });
}

import { chmodSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { PackLocation } from '@/agent/packs/pack-locations';
import type { PackStore } from '@/agent/packs/pack-store';
import { AppError } from '@/common/base/errors';
import { writeFileAtomic } from '@/common/node/atomic-file';
import type { PackFiles } from './pack-bundle';

const DEFINITION = /\.(?:ya?ml|tpl|md)$|^generators\/templates\//;

export interface InstallOptions {
  readonly store: PackStore;
  readonly place: PackLocation;
  readonly allowsPrograms: boolean;
}

/**
 * Replaces one pack directory, after validating the new files in a hidden sibling.
 * @throws {AppError} FORBIDDEN or INVALID; nothing has changed then
 */
export async function installPack(
  { pack, files }: PackFiles,
  { store, place, allowsPrograms }: InstallOptions,
): Promise<void> {
  const program = Object.keys(files).find((path) => !DEFINITION.test(path));
  if (program !== undefined && !allowsPrograms) {
    throw new AppError(
      'FORBIDDEN',
      `${pack}/${program} may be a program. Set packSync.programs to accept it.`,
    );
  }
  const staging = join(place.path, '.staging');
  // Gossip and API requests are served between consecutive packs.
  await setImmediate();
  await store.change(() => {
    rmSync(staging, { recursive: true, force: true });
    for (const [name, text] of Object.entries(files)) {
      const path = join(staging, pack, name);
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      writeFileAtomic(path, text);
      // Bundles carry no file modes.
      if (!DEFINITION.test(name) && text.startsWith('#!')) chmodSync(path, 0o700);
    }
    const [fault] = store.validateLocation({
      level: place.level,
      path: staging,
      isPushed: !allowsPrograms,
    });
    if (fault !== undefined) {
      const fix = 'without packSync.programs.';
      throw new AppError('INVALID', fault.replace(/from a server; define it on the host\./, fix));
    }
    rmSync(join(place.path, pack), { recursive: true, force: true });
    if (Object.keys(files).length > 0) renameSync(join(staging, pack), join(place.path, pack));
  });
}

import { join } from 'node:path';
import type { AgentConfig } from '@/agent/config/config';
import { SYSTEM_CONFIG_DIRECTORY, SYSTEM_DATA_DIRECTORY } from '@/agent/platform/system-paths';
import type { PackLevel } from '@/common/base/pack';
import type { PackFileText } from '@/common/packs/pack-revision';
import { nodeSettingsPath } from './node-settings-file';

/** A directory whose sub-directories are packs of a level. */
export interface PackLocation {
  readonly level: PackLevel;
  readonly path: string;
  /** Written by the server, which may define monitoring but not programs. */
  readonly isPushed?: boolean;
  /** Pack sync writes it, so it is never edited. */
  readonly isSynced?: boolean;
  /** Only this host reads it, so rule files and monitors in it never reach the server. */
  readonly isHostOnly?: boolean;
  /** The file with the groups and secrets that the server sent to this node. */
  readonly nodeFile?: string;
  /** The directory's content, if it is not on disk. */
  readonly files?: readonly PackFileText[];
}

/** The directory of deployed packs. Each level links to a complete revision. */
export function pushedDirectory(dataDirectory: string): string {
  return join(dataDirectory, 'packs', 'pushed');
}

/** Where the agent keeps signed packs from other nodes. */
export function syncedDirectory(dataDirectory: string): string {
  return join(dataDirectory, 'packs', 'synced');
}

/** A revision's pack directory, beside its signed deployment. */
export const REVISION_PACKS = 'packs';

/** The conventional location for an installed agent. It overrides the data directory. */
const SYSTEM_LOCAL_PACKS = join(SYSTEM_CONFIG_DIRECTORY, 'packs');

/** This host's pack locations, lowest precedence first. */
export function packLocations({
  dataDirectory,
  packsDirectory,
}: Pick<AgentConfig, 'dataDirectory' | 'packsDirectory'>): PackLocation[] {
  const below = (level: PackLevel) => ({
    level,
    path: join(dataDirectory, 'packs', level),
    isHostOnly: true,
  });
  const pushed = (level: PackLevel) => {
    const path = join(pushedDirectory(dataDirectory), level, REVISION_PACKS);
    return {
      level,
      path,
      isPushed: true,
      nodeFile: nodeSettingsPath(pushedDirectory(dataDirectory)),
    };
  };
  const synced = (level: PackLevel) => ({
    level,
    path: join(syncedDirectory(dataDirectory), level),
    isSynced: true,
  });
  const places: PackLocation[] = [
    { level: 'core', path: packsDirectory },
    ...[below('global'), synced('global'), pushed('global')],
    ...[below('zone'), synced('zone'), pushed('zone')],
    below('local'),
  ];
  if (dataDirectory === SYSTEM_DATA_DIRECTORY) {
    places.push({ level: 'local', path: SYSTEM_LOCAL_PACKS, isHostOnly: true });
  }
  return places;
}

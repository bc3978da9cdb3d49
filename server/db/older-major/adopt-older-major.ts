import { basename } from 'node:path';
import type { Clock } from '@/common/base/clock';
import { VERSION } from '@/common/base/version';
import { dataDirectoryMajor, POSTGRESQL_MAJOR } from '../data-directory';
import { archiveName, swapFolders } from '../transfer/directory-swap';
import { runTransferProcess } from '../transfer/transfer-process';
import { removeStaleUpgrades, upgradeDraft } from './take-over';

export interface AdoptOptions {
  /** The resolved database directory, locked by the caller. */
  readonly directory: string;
  readonly migrationsDirectory: string;
  readonly clock: Clock;
  readonly onProgress: (step: string) => void;
}

/**
 * Upgrades a database from an older PostgreSQL major in a child process; usually a no-op. An
 * interruption leaves a complete old or new database. The old one is kept alongside.
 * @throws {AppError} CONFLICT for an unsupported major; UNREACHABLE if it cannot be read
 */
export async function adoptOlderMajor(options: AdoptOptions): Promise<void> {
  const { directory, migrationsDirectory, clock, onProgress } = options;
  const major = dataDirectoryMajor(directory);
  if (major === undefined || Number(major) >= Number(POSTGRESQL_MAJOR)) return;
  removeStaleUpgrades(directory);
  const draft = upgradeDraft(directory, process.pid);
  onProgress(`upgrading the PostgreSQL ${major} database`);
  await runTransferProcess(
    {
      kind: 'take-over',
      directory,
      draft,
      major,
      migrationsDirectory,
      program: VERSION,
      madeAtMs: clock.wallMs(),
    },
    { onStep: (step) => onProgress(`upgrading the PostgreSQL ${major} database: ${step}`) },
  );
  const kept = archiveName(directory, major, clock.wallMs());
  swapFolders(directory, [{ fresh: basename(draft), place: basename(directory), kept }]);
  onProgress(`the PostgreSQL ${major} database is kept as ${kept}`);
}

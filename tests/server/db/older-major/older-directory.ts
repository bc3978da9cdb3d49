import { PGlite } from 'pglite-18';
import { systemClock } from '@/common/node/system-clock';
import { MIGRATIONS_DIRECTORY, migrate } from '@/server/db/migrate';
import { pgliteSession } from '@/server/db/transfer/pglite-session';
import { digestDatabase } from '@/server/db/transfer/read-database';
import { fillEveryTable } from '../transfer/rows-in-every-table';

/** A real data directory of PostgreSQL 18 with our tables and rows in all of them. */
export async function makeOlderDirectory(directory: string) {
  const session = pgliteSession(await PGlite.create(directory), directory);
  await migrate(session, MIGRATIONS_DIRECTORY, () => undefined);
  await fillEveryTable(session);
  const digests = await digestDatabase(session);
  await session.close();
  return digests;
}

export const adopting = {
  migrationsDirectory: MIGRATIONS_DIRECTORY,
  clock: systemClock,
  onProgress: () => undefined,
};

import type { Database } from '@/server/db/database';
import type { PreparedAppend, SampleStore } from './sample-store';

/**
 * Stores samples that belong to no report, durably. Only a shared database needs a transaction, to
 * notify the other servers. Without one, the database commits while the next request is decoded.
 */
export async function commitSamples(
  database: Database,
  store: Pick<SampleStore, 'journal' | 'apply'>,
  append: PreparedAppend,
): Promise<void> {
  if (database.channel.isShared) await database.transaction((sql) => store.journal(sql, append));
  else await store.journal(database, append);
  store.apply(append);
}

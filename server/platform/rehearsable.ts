import type { Transactional } from '@/server/db/database';
import type { Bus } from './live/bus';

export interface Rehearsal {
  /** Rolls the transaction back. */
  readonly isDryRun: boolean;
}

interface Effects {
  readonly database: Transactional;
  readonly bus: Pick<Bus, 'publish'>;
}

class DryRunRollback extends Error {}

/** Runs several services in one transaction. Their events are published after the commit. */
export async function rehearsable<Result>(
  { database, bus }: Effects,
  { isDryRun }: Rehearsal,
  work: (within: Effects) => Promise<Result>,
): Promise<Result> {
  const events: Parameters<Bus['publish']>[0][] = [];
  let result!: Result;
  try {
    await database.transaction(async (sql) => {
      result = await work({
        database: { ...sql, transaction: (inner) => inner(sql) },
        bus: { publish: (event) => void events.push(event) },
      });
      if (isDryRun) throw new DryRunRollback();
    });
    for (const event of events) bus.publish(event);
  } catch (error) {
    if (!(error instanceof DryRunRollback)) throw error;
  }
  return result;
}

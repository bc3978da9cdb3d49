import type { Clock } from '@/common/base/clock';
import type { TimelineKind } from '@/common/fleet/timeline';
import type { Database } from '@/server/db/database';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';

export interface EntryDeps {
  readonly database: Database;
  readonly entries: TimelineStore;
  readonly bus: Bus;
  readonly clock: Clock;
}

/** Records and publishes a timeline entry about a node. */
export async function recordEntry(
  { database, entries, bus, clock }: EntryDeps,
  noticed: { readonly kind: TimelineKind; readonly nodeId: string; readonly text: string },
): Promise<void> {
  const entry = { ...noticed, atMs: clock.wallMs(), actor: 'server' };
  const reported = await database.transaction((sql) => entries.add(sql, [entry]));
  for (const one of reported) bus.publish({ kind: 'timeline', entry: one });
}

import type { DashboardDescriptor } from '@/common/metrics/dashboard';
import type { ShownDashboard } from '@/common/metrics/dashboard-view';
import { ALL_KEYS, readDocument } from '@/common/protocol/node-document';
import type { Database } from '@/server/db/database';
import { DOCUMENTS, documentKeysSql } from '@/server/db/document-sql';

/** All pack dashboards by ID. The latest reported version wins. */
export async function readPackDashboards(database: Database): Promise<readonly ShownDashboard[]> {
  // The cast is outside, so that only one node's copy of each dashboard is converted.
  const { rows } = await database.query<{ json: string }>(
    `SELECT (SELECT json FROM ${DOCUMENTS} one
       WHERE one.kind = 'dashboard' AND one.key = known.key ORDER BY at DESC LIMIT 1)::text AS json
     FROM (${documentKeysSql("'dashboard'")}) known WHERE known.key <> '${ALL_KEYS}'
     ORDER BY known.key COLLATE "C"`,
  );
  return rows.flatMap(({ json }) => {
    const descriptor = readDocument('dashboard', json);
    return descriptor === undefined ? [] : [toShownDashboard(descriptor)];
  });
}

export function toShownDashboard({
  id,
  pack,
  title,
  group,
  panels,
}: DashboardDescriptor): ShownDashboard {
  return { id, pack, title, group, panels };
}

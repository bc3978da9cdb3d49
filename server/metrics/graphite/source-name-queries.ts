import type { Database } from '@/server/db/database';

export interface NodeName {
  readonly id: string;
  /** Unique across nodes. */
  readonly name: string;
}

/**
 * Nodes and other sources with series, named by `write`. On a collision, the first enrolled keeps
 * the name and the others append an ID prefix.
 */
export async function readNodeNames(
  database: Database,
  write: (name: string) => string,
): Promise<NodeName[]> {
  const { rows } = await database.query<NodeName>(
    `SELECT id, name FROM (
       SELECT id, name, "enrolledAt" AS since FROM "Node"
       UNION ALL SELECT id, name, "addedAt" FROM "SampleSource"
     ) n WHERE EXISTS (SELECT FROM "Series" s WHERE s."nodeId" = n.id) ORDER BY since, id`,
  );
  const taken = new Set<string>();
  return rows.map(({ id, name }) => {
    const written = write(name);
    const own = taken.has(written) ? `${written}_${write(id.slice(0, 8))}` : written;
    taken.add(own);
    return { id, name: own };
  });
}

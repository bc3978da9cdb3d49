import type { Sql } from '@/server/db/database';

/** By pack, the number of nodes to which one of its checks, collectors or rules applies. */
export async function countNodesUsing(sql: Sql): Promise<Map<string, number>> {
  const { rows } = await sql.query<{ pack: string; nodes: number }>(
    `SELECT pack, count(*)::int4 AS nodes FROM (
       SELECT pack, "nodeId" FROM "NodeCheck" WHERE applies
       UNION SELECT status ->> 'pack', "nodeId" FROM "NodeCollector"
         WHERE state NOT IN ('not-eligible', 'pending')
       UNION SELECT split_part(rules, '.', 1), "nodeId" FROM "NodeRule" WHERE state NOT IN ('not-eligible', 'pending')
     ) used GROUP BY pack`,
  );
  return new Map(rows.map(({ pack, nodes }) => [pack, nodes]));
}

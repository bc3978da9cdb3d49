import { rankOf } from '@/common/base/check-counts';
import { every, type FilterSql } from './check-filter-sql';

const OK = rankOf('ok');

/**
 * Rows to sum by check or pack: `"check"`, `pack`, `rank`, `reports` and a count. Nodes with the
 * same set of checks are counted together as all OK, using one representative; non-OK checks then
 * move to their actual state. For 10,000 nodes with 20 checks, this needs a few thousand rows
 * instead of 200,000. Supports only node filters.
 */
export function checkTotalsSql({ ofNode, reports }: FilterSql): string {
  return `(
    WITH node AS MATERIALIZED (
      SELECT n.id, n."checkSet", ${reports()} AS reports FROM "Node" n WHERE ${every(ofNode)}
    ), alike AS (
      SELECT min(id) AS id, reports, count(*) AS nodes FROM node
      WHERE "checkSet" <> '' GROUP BY "checkSet", reports
    ), unwell AS MATERIALIZED (
      SELECT c."check", c.pack, c.rank, node.reports, count(*) AS checks
      FROM "NodeCheck" c JOIN node ON node.id = c."nodeId"
      WHERE c.applies AND c.rank < ${OK} GROUP BY 1, 2, 3, 4
    )
    SELECT c."check", c.pack, ${OK} AS rank, alike.reports, alike.nodes AS checks
    FROM alike JOIN "NodeCheck" c ON c."nodeId" = alike.id AND c.applies
    UNION ALL SELECT "check", pack, rank, reports, checks FROM unwell
    UNION ALL SELECT "check", pack, ${OK}, reports, -checks FROM unwell)`;
}

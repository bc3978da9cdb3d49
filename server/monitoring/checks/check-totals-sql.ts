import { rankOf } from '@/common/base/check-counts';
import { every, type FilterSql } from './check-filter-sql';

const OK = rankOf('ok');

/**
 * Rows to add up by check or pack: `"check"`, `pack`, `rank`, `reports` and how many. Nodes to which
 * the same checks apply are taken together, as if all were well, by the checks of one of them; then
 * those that are not well move from `ok` to where they stand. Of 10,000 nodes with 20 checks these
 * are some thousands of rows instead of 200,000. For filters that ask of nodes alone.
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

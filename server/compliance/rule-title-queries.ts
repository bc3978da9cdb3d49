import type { RuleRow } from '@/common/compliance/compliance-view';
import type { Sql } from '@/server/db/database';

type RuleLabel = Pick<RuleRow, 'rules' | 'rule' | 'title'>;

/** Adds current titles to rows that refer to rules, as reported by `nodeId` or else by any node. */
export async function withTitles<Row extends RuleLabel>(
  sql: Sql,
  rows: readonly Row[],
  nodeId?: string,
): Promise<(Row & RuleLabel)[]> {
  if (rows.length === 0) return [];
  const ruleSets = [...new Set(rows.map(({ rules }) => rules))];
  const found = await sql.query<{ rules: string; rule: string; title: string }>(
    `SELECT rules, item ->> 'name' AS rule, item ->> 'title' AS title
     FROM unnest($1::text[]) AS rules, jsonb_array_elements((
       SELECT json -> 'rules' FROM "NodeDocument"
       WHERE kind = 'rules' AND key = rules ${nodeId === undefined ? '' : 'AND "nodeId" = $2'}
         AND jsonb_path_exists(json, '$.rules[*].title') LIMIT 1)) AS item
     WHERE item ->> 'title' IS NOT NULL`,
    nodeId === undefined ? [ruleSets] : [ruleSets, nodeId],
  );
  const keyOf = ({ rules, rule }: RuleLabel) => `${rules} ${rule}`;
  const titles = new Map(found.rows.map((row) => [keyOf(row), row.title]));
  return rows.map((row) => {
    const title = titles.get(keyOf(row));
    return title === undefined ? row : { ...row, title };
  });
}

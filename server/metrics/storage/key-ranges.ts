/**
 * A FROM item for rows with an ID in `$1` and a time from `$2` to `$3`. With `ANY` and `BETWEEN`,
 * stale statistics make the planner choose the time index and scan all series. A row comparison
 * fits only the primary key. The limit removes nothing and only guides the estimate.
 */
export function keyRanges(table: string, id: string, time: string): string {
  const key = `"${id}", "${time}"`;
  return `(SELECT DISTINCT unnest($1::int[])) AS wanted(id) CROSS JOIN LATERAL (
    SELECT * FROM "${table}" WHERE (${key}) BETWEEN (wanted.id, $2::int) AND (wanted.id, $3::int)
    ORDER BY ${key} LIMIT greatest($3::int - $2::int::int8 + 1, 0)) AS found`;
}

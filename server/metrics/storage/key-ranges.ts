/**
 * For a FROM: the rows of a table whose key is an id and a time, with an id of `$1` and a time from `$2` to `$3`.
 *
 * Not `id = ANY($1) AND time BETWEEN $2 AND $3`: by its statistics the newest week or hour has no rows, so the
 * planner would take the index of times, which is for deleting, and read all series to find some. A comparison
 * of rows fits the primary key alone. The limit cuts nothing; it tells the planner how few there are.
 */
export function keyRanges(table: string, id: string, time: string): string {
  const key = `"${id}", "${time}"`;
  return `(SELECT DISTINCT unnest($1::int[])) AS wanted(id) CROSS JOIN LATERAL (
    SELECT * FROM "${table}" WHERE (${key}) BETWEEN (wanted.id, $2::int) AND (wanted.id, $3::int)
    ORDER BY ${key} LIMIT greatest($3::int - $2::int::int8 + 1, 0)) AS found`;
}

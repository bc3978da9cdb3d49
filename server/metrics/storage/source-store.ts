import type { Sql } from '@/server/db/database';

export async function addGraphiteSources(sql: Sql, names: readonly string[], limit: number) {
  const { rows } = await sql.query<{ id: string }>(
    `WITH known AS (SELECT id FROM "SampleSource" WHERE id LIKE 'lines/%'),
       added AS (
         INSERT INTO "SampleSource" (id, name)
         SELECT 'lines/' || word, word FROM unnest($1::text[]) AS w(word)
         WHERE 'lines/' || word NOT IN (SELECT id FROM known)
         LIMIT greatest(0, $2 - (SELECT count(*) FROM known))
         ON CONFLICT DO NOTHING RETURNING id
       )
     SELECT id FROM known UNION ALL SELECT id FROM added`,
    [names, limit],
  );
  return rows;
}

export async function saveSource(sql: Sql, id: string, name: string): Promise<void> {
  await sql.query(
    `INSERT INTO "SampleSource" (id, name) VALUES ($1, $2)
     ON CONFLICT (id) DO UPDATE SET name = excluded.name`,
    [id, name],
  );
}

import type { z } from 'zod';
import type { Sql } from '@/server/db/database';

/** The state of a job, which outlasts restarts and is shared by all servers. */
export function jobStateStore<State>(job: string, schema: z.ZodType<State>) {
  return {
    async find(sql: Sql): Promise<State | undefined> {
      const { rows } = await sql.query<{ state: unknown }>(
        'SELECT state FROM "JobState" WHERE job = $1',
        [job],
      );
      return schema.safeParse(rows[0]?.state).data;
    },

    async save(sql: Sql, state: State): Promise<void> {
      await sql.query(
        `INSERT INTO "JobState" (job, state) VALUES ($1, $2::text::jsonb)
         ON CONFLICT (job) DO UPDATE SET state = excluded.state`,
        [job, JSON.stringify(state)],
      );
    },

    /** Writes only if necessary, because the disk may be full. */
    async clear(sql: Sql): Promise<void> {
      const { rows } = await sql.query('SELECT FROM "JobState" WHERE job = $1', [job]);
      if (rows.length > 0) await sql.query('DELETE FROM "JobState" WHERE job = $1', [job]);
    },
  };
}

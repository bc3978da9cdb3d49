import { type AlertRoute, alertRoute } from '@/common/alerting/alert-route';
import type { Sql } from '@/server/db/database';

export interface StoredRoute {
  readonly id: string;
  readonly route: AlertRoute;
}

/** Routes in evaluation order. */
export async function listRoutes(sql: Sql): Promise<readonly StoredRoute[]> {
  const { rows } = await sql.query<{ id: string; route: unknown }>(
    'SELECT id, route FROM "AlertRoute" ORDER BY place, id',
  );
  return rows.flatMap(({ id, route }) => {
    const read = alertRoute.safeParse(route);
    return read.success ? [{ id, route: read.data }] : [];
  });
}

/** Serialises changes to routes and channels. */
export async function lockRoutes(sql: Sql): Promise<void> {
  await sql.query('LOCK TABLE "AlertRoute" IN EXCLUSIVE MODE');
}

/** Appends a new route, or updates an existing one in place. */
export async function saveRoute(sql: Sql, { id, route }: StoredRoute): Promise<void> {
  await sql.query(
    `INSERT INTO "AlertRoute" (id, place, route)
     VALUES ($1, (SELECT coalesce(max(place), 0) + 1 FROM "AlertRoute"), $2::jsonb)
     ON CONFLICT (id) DO UPDATE SET route = excluded.route`,
    [id, JSON.stringify(route)],
  );
}

export async function removeRoute(sql: Sql, id: string): Promise<void> {
  await sql.prisma.alertRoute.deleteMany({ where: { id } });
}

export async function orderRoutes(sql: Sql, ids: readonly string[]): Promise<void> {
  await sql.query(
    `UPDATE "AlertRoute" route SET place = wanted.place
     FROM unnest($1::text[]) WITH ORDINALITY AS wanted(id, place) WHERE route.id = wanted.id`,
    [ids],
  );
}

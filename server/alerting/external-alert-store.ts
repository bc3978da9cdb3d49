import type { Sql } from '@/server/db/database';

/** A row of `AlertExternal`, from which the alert engine builds incidents. */
export interface ExternalAlertRow {
  readonly fingerprint: string;
  readonly name: string;
  readonly severity: string;
  readonly since: string;
  readonly text: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly link: string;
  readonly saidAt: string;
  readonly expiresAt?: Date | null;
  readonly group?: string | null;
}

export async function deleteExternalAlerts(
  sql: Sql,
  fingerprints: readonly string[],
): Promise<number> {
  const { affected } = await sql.query(
    'DELETE FROM "AlertExternal" WHERE fingerprint = ANY($1::text[])',
    [fingerprints],
  );
  return affected;
}

/** Keeps the rows until retention, so that a recovery can be distinguished from a removal. */
export async function resolveExternalAlerts(
  sql: Sql,
  fingerprints: readonly string[],
): Promise<number> {
  const { affected } = await sql.query(
    `UPDATE "AlertExternal" SET severity = 'ok', "group" = NULL
     WHERE fingerprint = ANY($1::text[]) AND severity <> 'ok'`,
    [fingerprints],
  );
  return affected;
}

export async function saveExternalAlerts(sql: Sql, alerts: readonly ExternalAlertRow[]) {
  const { rows } = await sql.query<{ isNew: boolean }>(
    `INSERT INTO "AlertExternal"
     SELECT * FROM jsonb_populate_recordset(NULL::"AlertExternal", $1::jsonb)
     ON CONFLICT (fingerprint) DO UPDATE SET name = excluded.name,
       severity = excluded.severity, since = excluded.since, text = excluded.text,
       labels = excluded.labels, link = excluded.link, "saidAt" = excluded."saidAt",
       "expiresAt" = excluded."expiresAt", "group" = excluded."group"
     RETURNING NOT EXISTS (
       SELECT FROM "AlertExternal" previous
       WHERE previous.fingerprint = "AlertExternal".fingerprint AND previous.severity <> 'ok'
     ) AS "isNew"`,
    [JSON.stringify(alerts)],
  );
  return rows;
}

/** Deletes the alerts of an Alertmanager group that are not in `listed`. */
export async function deleteUnlistedAlerts(
  sql: Sql,
  group: string,
  listed: readonly string[],
): Promise<number> {
  const { affected } = await sql.query(
    'DELETE FROM "AlertExternal" WHERE "group" = $1 AND fingerprint <> ALL($2::text[])',
    [group, listed],
  );
  return affected;
}

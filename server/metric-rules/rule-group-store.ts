import type { RuleGroupStatus } from '@/common/metrics/rules/rule-status';
import type { Sql } from '@/server/db/database';

export function groupKey({ file, name }: Pick<RuleGroupStatus, 'file' | 'name'>): string {
  return JSON.stringify([file, name]);
}

/** The last evaluation of each group, by `groupKey`. */
export async function findGroupStatuses(sql: Sql): Promise<Map<string, RuleGroupStatus>> {
  const { rows } = await sql.query<{ key: string; status: string }>(
    'SELECT key, status FROM "RuleGroup"',
  );
  return new Map(rows.map(({ key, status }) => [key, JSON.parse(status)]));
}

export async function saveGroupStatus(sql: Sql, status: RuleGroupStatus): Promise<void> {
  await sql.query(
    `INSERT INTO "RuleGroup" (key, status) VALUES ($1, $2)
     ON CONFLICT (key) DO UPDATE SET status = excluded.status`,
    [groupKey(status), JSON.stringify(status)],
  );
}

export async function deleteGroupStatus(sql: Sql, key: string): Promise<void> {
  await sql.query('DELETE FROM "RuleGroup" WHERE key = $1', [key]);
}

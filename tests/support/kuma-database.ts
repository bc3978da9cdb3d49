import initSqlJs from 'sql.js/dist/sql-asm-memory-growth.js';

type Row = Record<string, string | number | null>;

/** Columns and defaults as the migrations of Uptime Kuma 1.23 leave them, without unread ones. */
const VERSION_1: Record<string, string> = {
  monitor: `name, active DEFAULT 1, type, interval DEFAULT 20, url, hostname, port, keyword,
    maxretries DEFAULT 0, ignore_tls DEFAULT 0, upside_down DEFAULT 0, maxredirects DEFAULT 10,
    accepted_statuscodes_json DEFAULT '["200-299"]', dns_resolve_type, dns_resolve_server,
    retry_interval DEFAULT 0, push_token, method DEFAULT 'GET', body, headers, basic_auth_user,
    basic_auth_pass, proxy_id, expiry_notification DEFAULT 1, auth_method,
    resend_interval DEFAULT 0, packet_size DEFAULT 56, http_body_encoding, description, parent,
    invert_keyword DEFAULT 0, json_path, expected_value, timeout DEFAULT 0`,
  heartbeat: 'monitor_id, status, msg, time',
  tag: 'name',
  monitor_tag: 'monitor_id, tag_id, value',
  notification: 'name, active DEFAULT 1, is_default DEFAULT 0, config',
  monitor_notification: 'monitor_id, notification_id',
  proxy: 'protocol, host, port, auth, username, password, active DEFAULT 1',
  maintenance: 'title, active DEFAULT 1',
  status_page: 'title',
  setting: 'key, value',
  user: 'username, password',
};
/** What 2.5 adds to `monitor`. */
const VERSION_2 = `json_path_operator, cache_bust DEFAULT 0, conditions DEFAULT '[]', smtp_security,
  ping_count DEFAULT 1, ip_family, domain_expiry_notification DEFAULT 0, expected_tls_alert,
  retry_only_on_status_code_failure DEFAULT 0, bearer_token`;

/** A kuma.db with these rows by table. IDs count from 1. */
export async function kumaDatabase(version: 1 | 2, rows: Record<string, Row[]>): Promise<Buffer> {
  const database = new (await initSqlJs()).Database();
  for (const [table, columns] of Object.entries(VERSION_1)) {
    const newer = table === 'monitor' && version === 2 ? `, ${VERSION_2}` : '';
    database.run(`CREATE TABLE ${table} (id INTEGER PRIMARY KEY, ${columns}${newer})`);
    for (const row of rows[table] ?? []) {
      const names = Object.keys(row);
      database.run(
        `INSERT INTO ${table} (${names}) VALUES (${names.map(() => '?')})`,
        Object.values(row),
      );
    }
  }
  const bytes = Buffer.from(database.export());
  database.close();
  return bytes;
}

export function notification(name: string, config: object, isDefault = false): Row {
  return { name, is_default: Number(isDefault), config: JSON.stringify({ name, ...config }) };
}

import type { Clock } from '@/common/base/clock';
import { HOUR_MS } from '@/common/base/duration';
import type { HeldSecret } from '@/common/fleet/retirement';
import type { Sql } from '@/server/db/database';

/** Records which secrets a node is sent, never their values, so that its retirement can list them. */
export class ReceivedSecrets {
  readonly #sql: Sql;
  readonly #clock: Clock;
  /** Probes and polls repeat their credentials every few seconds. */
  readonly #saved = new Set<string>();
  #clearedMs = 0;

  constructor({ database, clock }: { readonly database: Sql; readonly clock: Clock }) {
    this.#sql = database;
    this.#clock = clock;
  }

  /** Never rejects, because a full disk must not stop monitors or alerts. The next call tries again. */
  async record(nodeId: string, secrets: readonly HeldSecret[]): Promise<void> {
    if (this.#clock.nowMs() - this.#clearedMs > HOUR_MS) {
      this.#saved.clear();
      this.#clearedMs = this.#clock.nowMs();
    }
    const texts = secrets
      .map((secret) => JSON.stringify(secret, Object.keys(secret).sort()))
      .filter((text) => !this.#saved.has(nodeId + text));
    if (texts.length === 0) return;
    const saving = this.#sql.query(
      `INSERT INTO "ReceivedSecret" ("nodeId", secret)
       SELECT id, secret FROM "Node", unnest($2::text[]) AS secret WHERE id = $1
       ON CONFLICT DO NOTHING`,
      [nodeId, texts],
    );
    if (!(await saving.catch(() => false))) return;
    for (const text of texts) this.#saved.add(nodeId + text);
  }
}

export async function listReceivedSecrets(sql: Sql, nodeId: string): Promise<HeldSecret[]> {
  const { rows } = await sql.query<{ secret: string }>(
    'SELECT secret FROM "ReceivedSecret" WHERE "nodeId" = $1 ORDER BY secret COLLATE "C"',
    [nodeId],
  );
  return rows.map(({ secret }) => JSON.parse(secret) as HeldSecret);
}

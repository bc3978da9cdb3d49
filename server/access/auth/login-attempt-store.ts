import type { Database, Sql, SqlValue } from '@/server/db/database';

export async function clearAddressAttempts(sql: Sql): Promise<void> {
  await sql.query(`DELETE FROM "LoginTry" WHERE key LIKE 'address:%' OR key LIKE 'token:%'`);
}

/** Adapts the database to the PostgreSQL client interface that the limiter expects. */
export function storeOptions(database: Database) {
  const storeClient = {
    async query({ text, values }: { text: string; values: readonly SqlValue[] }) {
      const { rows, affected } = await database.query<{ points: number; expire: bigint }>(
        text,
        values,
      );
      const plain = rows.map(({ points, expire }) => ({ points, expire: Number(expire) }));
      // As in node-postgres, a SELECT counts the returned rows.
      return { rows: plain, rowCount: Math.max(rows.length, affected) };
    },
  };
  return {
    storeClient,
    storeType: 'client',
    tableName: 'LoginTry',
    tableCreated: true,
    clearExpiredByTimeout: false,
  };
}

export async function deleteExpiredAttempts(database: Database): Promise<void> {
  await database.query(
    'DELETE FROM "LoginTry" WHERE expire < (extract(epoch FROM now()) * 1000)::int8',
  );
}

import { Client } from 'pg';
import { postgresAddress } from '../postgres-address';
import { openFailure } from '../postgres-failure';
import { preflight } from '../postgres-preflight';
import { postgresSession } from '../postgres-session';
import type { TransferSession } from './transfer-session';

/** Long enough to index hundreds of millions of rows, while still bounding a dead connection. */
const STATEMENT_LIMIT_MS = 6 * 3_600_000;

/**
 * Opens a dedicated connection to `url`, which contains a password.
 * @throws {AppError} UNREACHABLE or INVALID, with a suggested fix and without the password
 */
export async function openPostgresTransfer(url: string): Promise<TransferSession> {
  const { name, config } = postgresAddress(url);
  const client = new Client({ ...config, statement_timeout: STATEMENT_LIMIT_MS });
  client.on('error', () => undefined);
  try {
    await client.connect();
    await preflight(client, name);
  } catch (error) {
    await client.end().catch(() => undefined);
    throw openFailure(name, error);
  }
  const session = postgresSession({
    client,
    limitMs: STATEMENT_LIMIT_MS,
    onLost: () => undefined,
    release: () => undefined,
  });
  return {
    kind: 'postgres',
    name,
    query: session.query,
    script: session.script,
    async close() {
      session.end();
      await client.end();
    },
  };
}

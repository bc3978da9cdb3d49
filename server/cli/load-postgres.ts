import type { TransferSession } from '@/server/db/transfer/transfer-session';

/**
 * Loads the PostgreSQL driver, which most commands do not need. Call it before `asOwner`, because
 * the owner of the data may be unable to read the installation.
 */
export async function loadPostgres(): Promise<(url: string) => Promise<TransferSession>> {
  return (await import('@/server/db/transfer/postgres-transfer-session')).openPostgresTransfer;
}

import { AppError } from '@/common/base/errors';
import type { Database } from '@/server/db/database';

/**
 * Stores a node's next key. Idempotent, so that an interrupted agent can retry.
 * @throws {AppError} INVALID if the key belongs to another node
 */
export async function storeNextKey(
  { database }: { readonly database: Database },
  nodeId: string,
  publicKey: Uint8Array,
): Promise<void> {
  const { affected } = await database.query(
    `UPDATE "Node" SET "nextPublicKey" = $2, "rotateKeyAsked" = false
     WHERE id = $1 AND admission = 'active' AND NOT EXISTS (
       SELECT FROM "Node" other
       WHERE other."publicKey" = $2 OR (other."nextPublicKey" = $2 AND other.id <> $1))`,
    [nodeId, publicKey],
  );
  if (affected === 0) throw new AppError('INVALID', 'This key is already in use.');
}

/** The node's current public key. */
export async function findPublicKey(
  { database }: { readonly database: Database },
  nodeId: string,
): Promise<Uint8Array | undefined> {
  const { rows } = await database.query<{ publicKey: Uint8Array }>(
    `SELECT "publicKey" FROM "Node" WHERE id = $1`,
    [nodeId],
  );
  return rows[0]?.publicKey;
}

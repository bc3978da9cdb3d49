import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Sql } from '@/server/db/database';
import type { SecretCipher } from './secret-cipher';

export interface SecretKey {
  /** Such as `pack:redis` or `monitor:shop`. */
  readonly owner: string;
  readonly name: string;
  /** Where it applies; defined by the owner. */
  readonly scope: string;
}

export interface BoundSecret extends SecretKey {
  /** Names the destination. It is stored unencrypted. */
  readonly binding: string;
}

export interface SecretMetadata extends BoundSecret {
  readonly updatedMs: number;
  readonly updatedBy: string;
}

type Owners = { readonly owner: string } | { readonly ownerPrefix: string };

export type RevealedSecret =
  | { readonly status: 'ok'; readonly value: string }
  | { readonly status: 'missing' | 'destination-changed' }
  | { readonly status: 'unreadable'; readonly reason: string };

/** Encrypted values that are revealed only for the destination that they were entered for. */
export interface SecretStore {
  /**
   * Creates or replaces a secret.
   * @throws {AppError} CONFLICT if the key file is missing
   */
  put(sql: Sql, secret: BoundSecret, value: string, updatedBy: string): Promise<void>;
  list(sql: Sql, of: Owners): Promise<SecretMetadata[]>;
  /** @param wanted has the caller's current binding */
  reveal(sql: Sql, wanted: BoundSecret): Promise<RevealedSecret>;
  /**
   * An omitted name or scope matches all.
   * @returns the number of deleted secrets
   */
  delete(sql: Sql, key: Pick<SecretKey, 'owner'> & Partial<SecretKey>): Promise<number>;
}

export function createSecretStore(cipher: SecretCipher, clock: Clock): SecretStore {
  return {
    async put(sql, secret, value, updatedBy) {
      const { owner, name, scope, binding } = secret;
      const encrypted = new Uint8Array(cipher.seal(associatedData(secret), value));
      const update = { binding, encrypted, updatedAt: new Date(clock.wallMs()), updatedBy };
      await sql.prisma.secret.upsert({
        where: { owner_name_scope: { owner, name, scope } },
        create: { owner, name, scope, ...update },
        update,
      });
    },

    list: listSecrets,

    async reveal(sql, wanted) {
      const { rows } = await sql.query<{ binding: string; encrypted: Uint8Array }>(
        'SELECT binding, encrypted FROM "Secret" WHERE owner = $1 AND name = $2 AND scope = $3',
        [wanted.owner, wanted.name, wanted.scope],
      );
      const [row] = rows;
      if (row === undefined) return { status: 'missing' };
      if (row.binding !== wanted.binding) return { status: 'destination-changed' };
      try {
        return { status: 'ok', value: String(cipher.open(associatedData(wanted), row.encrypted)) };
      } catch (error) {
        if (!AppError.is(error)) throw error;
        return { status: 'unreadable', reason: error.message };
      }
    },

    async delete(sql, { owner, name, scope }) {
      const where = {
        owner,
        ...(name !== undefined && { name }),
        ...(scope !== undefined && { scope }),
      };
      return (await sql.prisma.secret.deleteMany({ where })).count;
    },
  };
}

/** Needs no key. */
export async function listSecrets(sql: Sql, of: Owners): Promise<SecretMetadata[]> {
  const { rows } = await sql.query<Omit<SecretMetadata, 'updatedMs'> & { updatedAt: Date }>(
    `SELECT owner, name, scope, binding, "updatedAt", "updatedBy" FROM "Secret"
         WHERE ${'owner' in of ? 'owner = $1' : 'starts_with(owner, $1)'} ORDER BY owner, name, scope`,
    ['owner' in of ? of.owner : of.ownerPrefix],
  );
  return rows.map(({ updatedAt, ...row }) => ({ ...row, updatedMs: updatedAt.getTime() }));
}

/** Deletes the secrets of a removed node or zone. */
export async function deleteSecretsOfScope(sql: Sql, scope: string): Promise<void> {
  await sql.prisma.secret.deleteMany({ where: { scope } });
}

/** While this is true, a missing key must be restored, not replaced. */
export async function hasEncryptedRows(sql: Sql): Promise<boolean> {
  const { rows } = await sql.query(
    'SELECT 1 FROM "Secret" UNION ALL SELECT 1 FROM "AlertChannel" LIMIT 1',
  );
  return rows.length > 0;
}

/** Authenticated with the value, so that editing a row cannot redirect it. */
function associatedData({ owner, name, scope, binding }: BoundSecret): string {
  return JSON.stringify(['secret', owner, name, scope, binding]);
}

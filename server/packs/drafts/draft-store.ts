import type { Sql } from '@/server/db/database';

export interface DraftKey {
  readonly userId: string;
  readonly scope: string;
}

interface StoredDraft {
  readonly version: number;
  readonly encrypted: Uint8Array;
}

export async function findDraft(
  sql: Sql,
  { userId, scope }: DraftKey,
): Promise<StoredDraft | undefined> {
  const draft = await sql.prisma.packDraft.findUnique({
    where: { userId_scope: { userId, scope } },
    select: { version: true, encrypted: true },
  });
  return draft ?? undefined;
}

/** @returns false unless the stored draft is absent or directly precedes this version */
export async function replaceDraft(
  sql: Sql,
  { userId, scope }: DraftKey,
  { version, encrypted }: StoredDraft,
): Promise<boolean> {
  const { affected } = await sql.query(
    `INSERT INTO "PackDraft" ("userId", scope, version, encrypted) VALUES ($1, $2, $3, $4)
     ON CONFLICT ("userId", scope) DO UPDATE SET version = $3, encrypted = $4
     WHERE "PackDraft".version = $3 - 1`,
    [userId, scope, version, encrypted],
  );
  return affected === 1;
}

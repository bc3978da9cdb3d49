import { readdirSync } from 'node:fs';
import { describe, expect, test, vi } from 'vitest';
import { sqlOf } from '@/server/db/session-sql';
import { openPgliteSession } from '@/server/db/transfer/pglite-session';
import { openPostgresTransfer } from '@/server/db/transfer/postgres-transfer-session';
import { readDatabase } from '@/server/db/transfer/read-database';
import type { TransferSession } from '@/server/db/transfer/transfer-session';
import { writeBackup } from '@/server/db/transfer/write-backup';
import { auditFields } from '@/server/platform/audit/audit-change';
import { createAuditHead } from '@/server/platform/audit/audit-head';
import { appendAuditRow, createAuditStore } from '@/server/platform/audit/audit-store';
import { verifyChain } from '@/server/platform/audit/verify-chain';
import { moveToDirectory, moveToPostgres } from '@/server/platform/backups/move';
import { restoreDirectory, restorePostgres } from '@/server/platform/backups/restore';
import { findTestTemplate } from '../../../support/test-database';
import { createDatabase, onPostgres } from '../../../support/test-postgres';
import { moving, openEmbedded, testFolder } from './transfer-rig';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

/** Appends an audit entry and records the log head, like a server. */
async function change(session: TransferSession, folder: string): Promise<void> {
  const fields = auditFields({ by: 'server', action: 'node.edit', target: 'node:a' });
  createAuditHead(folder).write(await appendAuditRow(sqlOf(session), fields, 1_000));
}

/** What a server would find when starting on this database. */
async function found(session: TransferSession, folder: string) {
  const store = createAuditStore(sqlOf(session));
  const [newest] = (await store.list({ limit: 1 })).entries;
  return { verdict: await verifyChain(store, createAuditHead(folder).read()), newest };
}

const whole = (entries: number) => ({ ok: true, headMatches: true, entries });
const byConsole = { actorId: 'console', actorName: 'root', door: 'console', target: 'server' };

// These use no external database, so the PostgreSQL suite would only repeat them.
describe.skipIf(onPostgres)('on embedded databases', () => {
  test('a restore revokes API tokens, is the last audit entry and matches the recorded log head', async () => {
    using folder = testFolder();
    const template = await findTestTemplate();
    const directory = folder.file('pg');
    const file = folder.file('backup.gz');
    const before = await openEmbedded(directory);
    await change(before, folder.path);
    await before.query(`INSERT INTO "User" (id, name, email) VALUES ('u1', 'Ada', 'a@x.org')`, []);
    await before.query(
      `INSERT INTO "ApiToken" (id, name, "secretHash", "userId", scopes, "expiresAt", "revokedAt")
     VALUES ('open', 'ci', '\\x01', 'u1', '{*:read}', now() + interval '1 day', NULL),
       ('shut', 'old', '\\x02', 'u1', '{*:read}', now() + interval '1 day', '2026-01-01')`,
      [],
    );
    await writeBackup(file, readDatabase(before, moving));
    await change(before, folder.path);
    await change(before, folder.path);
    await before.close();

    await restoreDirectory({ ...moving, file, directory, template });

    const after = await openPgliteSession(directory);
    const { verdict, newest } = await found(after, folder.path);
    const { rows } = await after.query('SELECT id FROM "ApiToken" WHERE "revokedAt" IS NULL', []);
    await after.close();
    expect(rows).toEqual([]);
    expect(verdict).toMatchObject(whole(2));
    expect(newest).toMatchObject({
      ...byConsole,
      action: 'server.restore',
      after: {
        backup: 'backup.gz',
        madeAt: expect.stringContaining('2026-11-22'),
        apiTokensRevoked: 1,
      },
    });
    const kept = readdirSync(folder.path).filter((name) => name.startsWith('audit.head.'));
    expect(kept).toEqual([expect.stringContaining('before-transfer')]);
  });

  test('a move is the last audit entry of the destination only', async () => {
    using there = testFolder();
    using here = testFolder();
    const source = await openEmbedded(there.file('pg'));
    await change(source, there.path);
    const options = { ...moving, folder: here.path, template: await findTestTemplate() };
    await moveToDirectory(source, here.file('pg'), options);
    expect((await found(source, there.path)).verdict).toMatchObject(whole(1));
    await source.close();
    const target = await openPgliteSession(here.file('pg'));
    const { verdict, newest } = await found(target, here.path);
    await target.close();
    expect(verdict).toMatchObject(whole(2));
    expect(newest).toMatchObject({ ...byConsole, action: 'server.move' });
  });
});

describe.skipIf(!onPostgres)('on PostgreSQL (set OPSBRO_TEST_DATABASE_URL)', () => {
  test('a move and a restore are in the log as well', async () => {
    using folder = testFolder();
    const file = folder.file('backup.gz');
    const source = await openEmbedded(folder.file('pg'));
    await change(source, folder.path);
    await writeBackup(file, readDatabase(source, moving));
    for (const action of ['server.move', 'server.restore']) {
      await using postgres = await createDatabase();
      const target = await openPostgresTransfer(postgres.url);
      const options = { ...moving, folder: folder.path };
      if (action === 'server.move') await moveToPostgres(source, target, options);
      else await restorePostgres(target, folder.path, { ...moving, file });
      const { verdict, newest } = await found(target, folder.path);
      expect(verdict).toMatchObject(whole(2));
      expect(newest).toMatchObject({ ...byConsole, action });
      await target.close();
    }
    await source.close();
  });
});

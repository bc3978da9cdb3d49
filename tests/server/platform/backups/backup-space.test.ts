import { mkdirSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { assertBackupSpace } from '@/server/platform/backups/backup-space';

const MIB = 2 ** 20;

test.each([
  ['pglite', 2, 16],
  ['postgres', 1, 0],
])('a backup of %s needs its data %i times, and one margin', async (kind, copies, walMib) => {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-space-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, 'pg/pg_wal/archive_status'), { recursive: true });
  writeFileSync(join(directory, 'pg/pg_wal/000000010000000000000001'), '');
  const { blocks, bsize } = statfsSync(directory);
  const dataMib = Math.ceil((blocks * bsize) / MIB);
  const database = { kind, health: () => ({ sizeBytes: dataMib * MIB }) };
  await expect(assertBackupSpace(database, directory, directory)).rejects.toThrow(
    `may need ${copies * dataMib + walMib + 320} MiB`,
  );
});

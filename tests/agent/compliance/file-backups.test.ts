import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { FileBackups } from '@/agent/compliance/applying/restore/file-backups';

test('backups are removed with their changes or oldest first for space, but never the newest', () => {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-copies-'));
  try {
    const copies = new FileBackups(directory, 100);
    const keep = (id: string, sizeBytes: number) => {
      mkdirSync(copies.folderOf(id));
      writeFileSync(join(copies.folderOf(id), 'old'), Buffer.alloc(sizeBytes));
    };
    const kept = () => ['1', '2', '3', '4'].filter((id) => existsSync(copies.folderOf(id)));
    for (const id of ['1', '2', '3']) keep(id, 40);
    copies.purge((id) => id !== '2');
    expect(kept()).toEqual(['1', '3']);
    keep('4', 1_000);
    copies.purge(() => true);
    expect(kept()).toEqual(['4']);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

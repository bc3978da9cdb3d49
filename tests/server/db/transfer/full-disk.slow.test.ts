import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { copyFileAtomically } from '@/server/db/transfer/write-backup';

/** Mounting the small disk requires root. */
const canMount = process.platform === 'linux' && process.getuid?.() === 0;

test.skipIf(!canMount)('a backup to a full disk reports the cause and leaves no file', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'opsbro-full-disk-'));
  const source = `${folder}.source`;
  writeFileSync(source, Buffer.alloc(4 * 1024 * 1024, 1));
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', folder]);
  try {
    await expect(copyFileAtomically(source, join(folder, 'fleet.backup'))).rejects.toThrow(
      ': the disk is full. Free some space',
    );
    expect(readdirSync(folder)).toEqual([]);
  } finally {
    execFileSync('umount', [folder]);
    rmSync(folder, { recursive: true });
    rmSync(source);
  }
});

import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openSecretsModule } from '@/server/access/secrets/secrets-module';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase } from '../../../support/test-database';

test('a secret is revealed only for its destination, on servers that have the key', async () => {
  const root = mkdtempSync(join(tmpdir(), 'opsbro-secrets-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  await using database = await openTestDatabase();
  const clock = new FakeClock();
  const open = async (name: string) =>
    (await openSecretsModule({ database, clock, directory: join(root, name) })).secrets;
  const first = await open('first');
  const key = { owner: 'monitor:shop', name: 'token', scope: '', binding: 'https://shop.example' };
  await first.put(database, key, 'replaced', 'admin');
  await first.put(database, key, 'line 1\nline 2', 'admin');
  await first.put(database, { ...key, owner: 'monitor:shop-2' }, 'other', 'admin');

  expect(await first.list(database, { owner: key.owner })).toEqual([
    { ...key, updatedBy: 'admin', updatedMs: clock.wallMs() },
  ]);
  expect(await first.list(database, { ownerPrefix: 'monitor:' })).toHaveLength(2);
  const stored = await database.query(`SELECT encode(encrypted, 'escape') FROM "Secret"`);
  expect(JSON.stringify(stored.rows)).not.toContain('line 1');

  const second = await open('second');
  expect(await second.reveal(database, key)).toMatchObject({ status: 'unreadable' });
  await expect(second.put(database, key, 'x', 'admin')).rejects.toThrow('server/keys');
  cpSync(join(root, 'first'), join(root, 'second'), { recursive: true });
  expect(await second.reveal(database, key)).toEqual({ status: 'ok', value: 'line 1\nline 2' });

  const moved = { ...key, binding: 'https://other.example' };
  expect(await first.reveal(database, moved)).toEqual({ status: 'destination-changed' });
  await database.query('UPDATE "Secret" SET binding = $1', [moved.binding]);
  expect(await first.reveal(database, moved)).toMatchObject({ status: 'unreadable' });

  expect(await first.delete(database, { owner: key.owner })).toBe(1);
  expect(await first.reveal(database, key)).toEqual({ status: 'missing' });
});

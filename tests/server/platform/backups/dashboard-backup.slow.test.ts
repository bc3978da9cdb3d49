import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { openPostgresTransfer } from '@/server/db/transfer/postgres-transfer-session';
import { restoreDirectory, restorePostgres } from '@/server/platform/backups/restore';
import { findTestTemplate } from '../../../support/test-database';
import { createDatabase, onPostgres } from '../../../support/test-postgres';
import { admin, startTestServer, type TestServer } from '../../../support/test-server';
import { moving, testFolder } from '../../db/transfer/transfer-rig';

vi.setConfig({ testTimeout: 300_000 });

const NAME = `${'d'.repeat(64)}.yaml`;
const TEXT = 'title: Café\npanels: []\n';

/** Backs up a stored dashboard and a file with the longest name, without keys. */
async function backUp(server: TestServer): Promise<string> {
  const dashboards = join(server.directory, 'dashboards');
  mkdirSync(join(dashboards, '.git'), { recursive: true });
  writeFileSync(join(dashboards, NAME), TEXT);
  writeFileSync(join(dashboards, '#editor file#'), '');
  await server.as(admin).dashboards.save({ name: 'stored', text: TEXT });
  const { backups } = server.as(admin);
  const { name } = await backups.create({ withKeys: false });
  expect(await backups.settled()).toMatchObject([{ verified: { ok: true } }]);
  return join((await backups.state()).directory, name);
}

test('a restore brings back custom dashboards and keeps the replaced ones', async () => {
  await using server = await startTestServer();
  using target = testFolder();
  mkdirSync(target.file('dashboards'));
  writeFileSync(target.file('dashboards/newer.yaml'), TEXT);
  const { dashboards, kept } = await restoreDirectory({
    ...moving,
    file: await backUp(server),
    directory: target.file('pg'),
    template: await findTestTemplate(),
  });
  expect(dashboards).toEqual([NAME, 'stored.yaml']);
  expect(readdirSync(target.file('dashboards'))).toEqual([NAME]);
  expect(readFileSync(target.file(`dashboards/${NAME}`), 'utf8')).toBe(TEXT);
  expect(kept.map((name) => readdirSync(target.file(name)))).toEqual([['newer.yaml']]);
  expect(existsSync(target.file('keys'))).toBe(false);
});

test.skipIf(!onPostgres)('a restore to PostgreSQL brings back custom dashboards', async () => {
  await using server = await startTestServer();
  using target = testFolder();
  const file = await backUp(server);
  await using postgres = await createDatabase();
  const session = await openPostgresTransfer(postgres.url);
  try {
    await restorePostgres(session, target.file('server'), { ...moving, file });
  } finally {
    await session.close();
  }
  expect(readFileSync(target.file(`server/dashboards/${NAME}`), 'utf8')).toBe(TEXT);
});

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { User } from '@/common/admin/user';
import { STARTER_KINDS, starterFiles, starterManifest } from '@/common/packs/pack-starters';
import { admin, startTestServer, type TestServer } from '../../support/test-server';

const scope = 'global';
const olga: User = { ...admin, id: 'u3', email: 'olga@example.org', role: 'operator' };
const file = { path: 'shop/checks/a.yaml', text: 'summary: [half-written', before: null };

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
  await server.as(admin).zones.create({ name: 'lyon', note: '', parent: null });
});
afterAll(() => server[Symbol.asyncDispose]());
beforeEach(async () => {
  await server.database.query('DELETE FROM "User"');
  for (const { id, name, email } of [admin, olga])
    await server.database.query('INSERT INTO "User" (id, name, email) VALUES ($1, $2, $3)', [
      id,
      name,
      email,
    ]);
});

const packs = (user = admin) => server.as(user).packs;

test.each(STARTER_KINDS)('the starter %s validates without warnings', async (kind) => {
  const changes = [...starterFiles(kind, 'shop', 'one'), starterManifest('shop')];
  const { faults, warnings = [] } = await packs().check({ scope, base: 0, changes });
  expect([...faults, ...warnings]).toEqual([]);
});

test('a draft is stored as typed, for one user and scope', async () => {
  expect(await packs().saveDraft({ scope, version: 0, files: [file] })).toEqual({ version: 1 });
  expect(await packs().draft({ scope })).toEqual({ scope, version: 1, files: [file] });
  expect((await packs(olga).draft({ scope })).files).toEqual([]);
  expect((await packs().draft({ scope: 'zone:lyon' })).files).toEqual([]);
});

test('a save that is based on an outdated version changes nothing', async () => {
  await packs().saveDraft({ scope, version: 0, files: [file] });
  expect(await packs().saveDraft({ scope, version: 0, files: [] })).toEqual({ version: null });
  expect((await packs().draft({ scope })).files).toEqual([file]);
});

test.each([
  ['redis/parameters.yaml', 'port: 6380\npassword: hunter2\n'],
  ['redis/parameters.yaml', 'password: hunter2\nport: [6380\n'],
  ['shop/parameters.yaml', 'key: { type: string, default: hunter2, secret: true, help: A key. }\n'],
])('the secret in %s %j is not stored', async (path, text) => {
  await packs().saveDraft({ scope, version: 0, files: [{ path, text, before: null }] });
  const [saved] = (await packs().draft({ scope })).files;
  expect(saved?.text?.replace(/<secret:\w+>/, 'hunter2')).toBe(text);
  expect(saved?.text).not.toContain('hunter2');
  expect((await server.database.query('SELECT FROM "Secret"')).rows).toEqual([]);
});

test('the database holds no readable text of a draft, and none after its user is removed', async () => {
  const stored = () =>
    server.database.query<{ encrypted: Uint8Array }>('SELECT encrypted FROM "PackDraft"');
  await packs(olga).saveDraft({ scope, version: 0, files: [file] });
  const { rows } = await stored();
  expect(rows.map(({ encrypted }) => Buffer.from(encrypted).includes('half'))).toEqual([false]);
  await server.database.query('DELETE FROM "User" WHERE id = $1', [olga.id]);
  expect((await stored()).rows).toEqual([]);
});

test('an override starts from the inherited text, and one of parameters sets none', async () => {
  const files = await packs().inherited({ scope, pack: 'linux' });
  const textOf = (path: string) => files.find((each) => each.path === path)?.text;
  expect(textOf('linux/checks/memory.yaml')).toMatch(/^summary: /m);
  expect(textOf('linux/parameters.yaml')).toContain('memory_warning');
  expect(textOf('linux/parameters.yaml')).not.toMatch(/^\w/m);
  expect(await packs().inherited({ scope, pack: 'shop' })).toEqual([]);
});

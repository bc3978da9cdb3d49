import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { User } from '@/common/admin/user';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { actorFor, startTestServer, type TestServer } from '../../../support/test-server';
import { addUser, Browser, PASSWORD, signedIn } from '../auth/browser';
import { PageSocket } from '../auth/page-socket';

let server: TestServer;
let admin: { readonly user: User; readonly browser: Browser };
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server[Symbol.asyncDispose]());
beforeEach(async () => {
  await server.database.query('DELETE FROM "User"');
  await server.database.query('DELETE FROM "LoginTry"');
  admin = await signedIn(server, 'Ada', 'admin');
});

function edit({ id, role }: User, change: object) {
  const unchanged = { userId: id, role, grants: [], disabled: false };
  return admin.browser.mutate('users.edit', { ...unchanged, ...change });
}

const rowOf = async (email: string) =>
  (await server.services.users.list()).find((user) => user.email === email);

test('at the expiry, sockets close, and sessions, tokens and sign-ins are refused', async () => {
  const { user, browser } = await signedIn(server, 'Bob', 'operator');
  const { token } = await server.services.tokens.create(actorFor(user, systemClock), {
    name: 'script',
    scopes: ['*:read'],
    expiresInDays: 30,
    addressRange: '',
  });
  const headers = { authorization: `Bearer ${token}` };
  const callWithToken = () => fetch(`${server.url}/api/trpc/nodes.inventory`, { headers });
  const expiresMs = Date.now() + 8_000;
  expect((await edit(user, { expiresMs })).status).toBe(200);
  const sockets = [PageSocket.ofPage(server, browser.cookie), new PageSocket(server, headers)];
  await Promise.all(sockets.map((socket) => socket.subscribe('nodes.watch')));
  expect((await callWithToken()).status).toBe(200);

  await Promise.all(sockets.map((socket) => socket.closed()));
  expect(Date.now()).toBeGreaterThanOrEqual(expiresMs);
  expect((await browser.query('auth.me')).data).toBeNull();
  expect(await (await callWithToken()).text()).toContain('belongs to an expired account');
  expect(await new Browser(server).signIn(user.email)).toMatchObject({
    status: 403,
    body: { code: 'ACCOUNT_EXPIRED' },
  });
  expect(await rowOf(user.email)).toMatchObject({ expiresMs, sessions: 0 });

  expect((await edit(user, { expiresMs: null })).status).toBe(200);
  expect((await browser.query('auth.me')).data).toBeNull();
  expect((await browser.signIn(user.email)).status).toBe(200);
  expect((await callWithToken()).status).toBe(200);
});

test('an invitation stores the expiry, and its link ends with the account', async () => {
  const [email, expiresMs] = ['bob@example.org', Date.now() + HOUR_MS];
  const invitation = { name: 'Bob', email, role: 'viewer', expiresMs };
  const { data } = await admin.browser.mutate('users.invite', invitation);
  expect(data).toMatchObject({ expiresMs });
  expect(await rowOf(email)).toMatchObject({ expiresMs });
  const { prisma } = server.database;
  const { id } = await prisma.user.update({ where: { email }, data: { expiresAt: new Date() } });
  const code = new URL((data as { link: string }).link).hash.slice(1);
  const answer = { code, name: 'Bob', password: PASSWORD };
  expect((await new Browser(server).mutate('auth.acceptInvite', answer)).status).toBe(403);
  expect((await admin.browser.mutate('users.resetLink', { userId: id })).status).toBe(409);
});

test('an edit without an expiry keeps it', async () => {
  const [user, expiresMs] = [await addUser(server, 'Bob', 'viewer'), Date.now() + DAY_MS];
  await edit(user, { expiresMs });
  await edit(user, { role: 'operator' });
  expect(await rowOf(user.email)).toMatchObject({ role: 'operator', expiresMs });
});

test.each([0, -1, 1_900_000_000, 1e17, 1.5, '2030-01-01'])(
  'the expiry %s is rejected',
  async (expiresMs) => {
    const user = await addUser(server, 'Bob', 'viewer');
    expect((await edit(user, { expiresMs })).status).toBe(400);
    const invitation = { name: 'Cy', email: 'cy@example.org', role: 'viewer', expiresMs };
    expect((await admin.browser.mutate('users.invite', invitation)).status).toBe(400);
  },
);

test('one admin always remains who does not expire', async () => {
  const expiresMs = Date.now() + DAY_MS;
  const conflict = { status: 409, message: expect.stringContaining('last admin') };
  expect(await edit(admin.user, { expiresMs })).toMatchObject(conflict);
  const other = await addUser(server, 'Bob', 'admin');
  expect((await edit(other, { expiresMs })).status).toBe(200);
  for (const change of [{ expiresMs }, { role: 'viewer' }, { disabled: true }])
    expect(await edit(admin.user, change)).toMatchObject(conflict);
  const removal = await admin.browser.mutate('users.remove', { userId: admin.user.id });
  expect(removal).toMatchObject(conflict);
  await edit(other, { expiresMs: null });
  expect((await edit(admin.user, { expiresMs })).status).toBe(200);
});

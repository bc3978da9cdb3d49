import { afterAll, beforeAll, expect, test } from 'vitest';
import { withCurrentNames } from '@/agent/config/original-settings';
import { withStandardNames } from '@/common/base/standard-names';
import { rolloutPlan } from '@/common/packs/rollout';
import { clientTypes } from '@/scripts/lib/client-types.mjs';
import { incidentQueryInput } from '@/server/alerting/input-aliases';
import { createClient } from '@/server/api/client/create-client';
import document from '@/server/api/openapi/openapi.json';
import { apiToken } from '../../support/api-token';
import { admin, startTestServer, type TestServer } from '../../support/test-server';

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server[Symbol.asyncDispose]());

const clientWith = async (scope: string) =>
  createClient({ url: server.url, token: await apiToken(server, [scope]) });

test('a response has both names of a field', async () => {
  const { entries } = await (await clientWith('audit:read')).audit.list.query({});
  expect(entries[0]).toMatchObject({ door: expect.any(String), source: entries[0]?.door });
});

test('counts by status gain no key', async () => {
  const { counts } = await server.as(admin).alerts.list({});
  expect(Object.keys(counts).sort()).toEqual(['acknowledged', 'held', 'needs-you']);
});

test('a label with a deprecated name is left alone, and so is the original', () => {
  const row = Object.freeze({ toldMs: 5, openedMs: 1, labels: { toldMs: 'x' } });
  expect(withStandardNames([row, null, { toldMs: null }], ['*.toldMs'])).toEqual([
    { ...row, notifiedMs: 5 },
    null,
    { toldMs: null, reportedMs: null },
  ]);
});

test('a script that reads a route, changes a deprecated field and saves it is obeyed', async () => {
  const { routes } = server.as(admin);
  await routes.save({ name: 'all', matcher: {}, steps: [] });
  const [{ matching: _count, ...route }] = await routes.list();
  await routes.save({ ...route, goesOn: true });
  expect(await routes.list()).toMatchObject([{ goesOn: true }]);
});

test.each(['past:read', 'history:read'])(
  'the scope %s covers both names and no more',
  async (scope) => {
    const client = await clientWith(scope);
    const at = { atMs: Date.now() };
    expect(await client.history.fleet.query(at)).toEqual(await client.past.fleet.query(at));
    await expect(client.demo.show.query()).rejects.toThrow('lacks the scope demo:read');
  },
);

test('requests and agent.yaml accept the standard names', async () => {
  const { silences } = server.as(admin);
  await silences.create({
    kind: 'silence',
    matcher: { group: 'db' },
    reason: 'repair',
    startsMs: Date.now() + 60_000,
    durationMs: 60_000,
    expiresOnRecovery: true,
  });
  expect(await silences.list({})).toMatchObject([{ endsWhenWell: true }]);
  expect(rolloutPlan.parse({ offlineTimeoutMs: 0 })).toEqual(rolloutPlan.parse({ awayMs: 0 }));
  expect(incidentQueryInput.parse({ statuses: ['held'] }).standings).toEqual(['held']);
  const { values } = withCurrentNames({ values: { serverRequests: 'none' }, placeOf: String });
  expect(values).toEqual({ answers: 'none' });
});

test.each([
  ['prove', 'account.reauthenticate'],
  ['standing', 'status'],
  ['goesOn', 'continue'],
])('the client types mark %s as deprecated', (name, standard) => {
  expect(clientTypes(document)).toMatch(
    new RegExp(`@deprecated .*\`${standard}\`.*\\s+readonly ${name}\\b`),
  );
});

import { expect, test } from 'vitest';
import { resolveConfig, settings } from '@/agent/config/config';
import { admin, startTestServer } from '../../support/test-server';

test('routes and channels store the same values under standard and original names', async () => {
  await using server = await startTestServer();
  const { routes, channels } = server.as(admin);
  const route = { matcher: {}, steps: [] };
  await routes.save({ ...route, name: 'new', continue: true, groupWaitMs: 5_000 });
  await routes.save({ ...route, name: 'old', goesOn: true, gatherMs: 5_000 });
  const stored = { goesOn: true, gatherMs: 5_000 };
  expect(await routes.list()).toMatchObject([stored, stored]);

  const channel = {
    kind: 'webhook',
    values: { address: `${server.url}/hook` },
    isOn: false,
  } as const;
  await channels.save({ ...channel, name: 'new', terms: { sendResolved: false } });
  await channels.save({ ...channel, name: 'old', terms: { tellsRecovery: false } });
  expect((await channels.list()).map(({ terms }) => terms.tellsRecovery)).toEqual([false, false]);
});

test.each(['sendResolved', 'tellsRecovery'])('agent.yaml accepts %s', (key) => {
  const channels = { ops: { address: 'ntfy://ntfy.example.org/ops', [key]: false } };
  const defaults = { dataDirectory: '.', packsDirectory: '.' };
  const { alerts } = resolveConfig([settings.parse({ alerts: { channels } })], defaults);
  expect(alerts.channels.ops?.terms).toEqual({
    severity: 'warning',
    tellsRecovery: false,
    hourlyMax: 60,
  });
});

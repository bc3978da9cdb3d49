import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { replyToUser, type SlackSource } from '@/agent/api/slack/slack-commands';
import { serverCall } from '@/agent/uplink/server-api/server-call';
import { addNodes } from '../server/fleet/nodes/fleet';
import { apiToken } from '../support/api-token';
import { admin, startTestServer, type TestServer } from '../support/test-server';

const SOON = { timeout: 30_000, interval: 250 };
const agent = { info: () => ({ name: 'web-1' }) } as SlackSource;

let server: TestServer;
let token: string;
beforeAll(async () => {
  server = await startTestServer();
  token = await apiToken(server, ['*:read', 'alerts:write', 'silences:write']);
  await addNodes(server, [{ id: 'web-1' }], Date.now());
  const labels = { alertname: 'DiskFull', severity: 'critical' };
  const alert = { status: 'firing', labels, annotations: {}, startsAt: '', fingerprint: 'f1' };
  await server.as(admin).alertmanager.receive({ alerts: [{ ...alert, status: 'firing' }] });
  await vi.waitFor(async () => expect(await open()).toHaveLength(1), SOON);
}, 120_000);
afterAll(() => server[Symbol.asyncDispose](), 60_000);

async function open() {
  return (await server.as(admin).alerts.list({})).rows;
}

function say(text: string, mayOrder = true): Promise<string> {
  const by = { id: 'U0ADA', mayOrder };
  return replyToUser(text, { agent, by, server: serverCall({ url: server.url, token }) });
}

test('an authorised user can acknowledge a fleet alert from Slack', async () => {
  const [{ id } = { id: '' }] = await open();
  expect(await say('alerts', false)).toMatch(new RegExp(`^#${id} .*DiskFull`));
  expect(await say(`ack ${id} making room`, false)).toMatch(/^You have read-only access/);
  expect(await say(`ack #${id} making room`)).toMatch(/^Acknowledged #/);
  expect((await open())[0]?.ack?.comment).toBe('making room (U0ADA in Slack)');
  expect(await say('alerts')).toContain('acknowledged by');
  expect(await say('ack 999')).toMatch(/alert 999 not found/);
});

test('an authorised user can put a node into maintenance', async () => {
  expect(await say('silence web-1 30m kernel upgrade')).toBe('Silenced web-1 for 30 min.');
  const [silence] = await server.as(admin).silences.list({});
  const reason = 'kernel upgrade (U0ADA in Slack)';
  expect(silence).toMatchObject({ kind: 'maintenance', nodeNames: ['web-1'], reason });
  expect(await say('silence web-9 30m why')).toBe('Node web-9 not found.');
  expect(await say('silence web-1 why')).toMatch(/^Expected a node, a duration and a reason/);
});

import { setTimeout } from 'node:timers/promises';
import { createClient } from 'opsbro/client';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { apiToken } from '../../../support/api-token';
import { admin, startTestServer, type TestServer } from '../../../support/test-server';
import { addNodes } from '../../fleet/nodes/fleet';

const WEB = 'w'.repeat(26);
const SOON = { timeout: 15_000, interval: 200 };

let server: TestServer;
let client: ReturnType<typeof createClient>;
beforeEach(async () => {
  server = await startTestServer();
  await addNodes(server, [{ id: WEB, name: 'web-1' }], Date.now());
  client = createClient({ url: server.url, token: await apiToken(server, ['*:read']) });
});
afterEach(async () => {
  client.close();
  await server[Symbol.asyncDispose]();
  // The server's subscriptions end after their pause between two batches.
  await setTimeout(500);
});

const silence = (on: TestServer, reason: string) =>
  on.as(admin).silences.create({ matcher: { nodeIds: [WEB] }, duration: '1h', reason });

/** Consumes a subscription, and returns after its first event. */
async function follow<Event>(subscription: AsyncIterable<Event>) {
  const state = { events: [] as Event[], end: 'running' };
  void (async () => {
    for await (const event of subscription) state.events.push(event);
    state.end = 'ended';
  })().catch((error: { code: string }) => {
    state.end = error.code;
  });
  await expect.poll(() => silence(server, 'first').then(() => state.events), SOON).not.toEqual([]);
  return state;
}

test('a subscription selects a node by name, and throws for an unknown name', async () => {
  const { events } = await follow(client.nodes.watch.subscribe({ nodeIds: ['web-1'] }));
  expect(events[0]?.data.id).toBe(WEB);
  const unknown = client.nodes.watch.subscribe({ nodeIds: ['web-9'] })[Symbol.asyncIterator]();
  await expect(unknown.next()).rejects.toMatchObject({ code: 'NOT_FOUND' });
});

test('after a server restart, the timeline yields the events that it missed', async () => {
  const { events } = await follow(client.timeline.watch.subscribe({}));
  await server.stop();
  const elsewhere = await startTestServer({ database: server.database });
  await silence(elsewhere, 'missed');
  await elsewhere.stop();
  await using _restarted = await startTestServer({ database: server.database, port: server.port });
  await expect
    .poll(() => events.map(({ data }) => data.text), SOON)
    .toContain('began a silence: missed');
  expect(new Set(events.map(({ id }) => id)).size).toBe(events.length);
});

test('a subscription without input continues after a server restart', async () => {
  const { events } = await follow(client.alerts.watch.subscribe());
  await server.stop();
  await using restarted = await startTestServer({ database: server.database, port: server.port });
  events.length = 0;
  await expect.poll(() => silence(restarted, 'again').then(() => events), SOON).not.toEqual([]);
});

test('revoking the token fails the loop', async () => {
  const state = await follow(client.timeline.watch.subscribe({}));
  const { id } = await server.database.prisma.apiToken.findFirstOrThrow();
  await server.as(admin).tokens.revoke({ tokenId: id });
  await expect.poll(() => state.end, SOON).toBe('UNAUTHORIZED');
});

test.each(['running', 'stopped'])('close ends the loop while the server is %s', async (status) => {
  const state = await follow(client.timeline.watch.subscribe({}));
  if (status === 'stopped') await server.stop();
  client.close();
  await expect.poll(() => state.end, SOON).toBe('ended');
});

test('a first connection that fails is not retried', async () => {
  await server.stop();
  const events = client.alerts.watch.subscribe()[Symbol.asyncIterator]();
  await expect(events.next()).rejects.toMatchObject({ code: 'UNREACHABLE' });
});

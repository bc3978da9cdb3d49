import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { AlertConfigStore } from '@/agent/alerting/fallback/alert-config-store';
import { dispatcherSettings } from '@/agent/alerting/fallback/dispatcher-settings';
import type { User } from '@/common/admin/user';
import type { Condition } from '@/common/alerting/alert';
import { alertRoute, channelTerms } from '@/common/alerting/alert-route';
import { seededRandom } from '@/common/base/random';
import { AlertDispatcher } from '@/common/node/delivery/alert-dispatcher';
import { createChannelSender } from '@/common/node/delivery/channel-sender';
import { systemClock } from '@/common/node/system-clock';
import { NOTHING_SAVED } from '@/common/protocol/saved-alerts';
import { quietLog } from '../../../support/test-database';
import { admin, startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { TestAgent } from '../../ingest/test-agent';
import { AlertReceiver } from '../alert-receiver';

const courier = createChannelSender({ clock: systemClock });
let server: TestServer;
let receiver: AlertReceiver;
beforeAll(async () => {
  receiver = await AlertReceiver.start();
  server = await startTestServer({ alertPrograms: ['/bin/true'] });
});
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  await receiver[Symbol.asyncDispose]();
});

async function startAgent(hostname: string, mayRelay: boolean) {
  const agent = new TestAgent(server, hostname);
  const book = new AlertConfigStore(agent.directory, quietLog);
  await agent.enrol(server);
  await server.database.query('UPDATE "Node" SET "mayRelay" = $2 WHERE id = $1', [
    agent.nodeId,
    mayRelay,
  ]);
  agent.start();
  agent.uplink.follow({ alerts: book });
  await agent.until('it has orders', () => book.config !== undefined);
  return { agent, book };
}

test('a silence from a node that went down is accepted once from the notifiers of its zone', async () => {
  const gate = await startAgent('gate-2', true);
  const plain = await startAgent('plain-2', false);
  await using _gate = gate.agent;
  await using _plain = plain.agent;
  await using node = new TestAgent(server, 'rebooting');
  await node.enrol(server);
  const said = {
    ask: 'take-silence',
    nodeId: node.nodeId,
    id: randomUUID(),
    kind: 'maintenance',
    reason: 'a new kernel',
    durationMs: 1_800_000,
  } as const;
  await expect(plain.agent.uplink.askAlerts(said)).rejects.toThrow('can create its own silences');
  // The active notifier and its standbys reconnect together.
  const answers = await Promise.all([1, 2, 3].map(() => gate.agent.uplink.askAlerts(said)));
  expect(answers).toEqual([1, 2, 3].map(() => ({ id: said.id })));
  const begun = await server.as(viewer).timeline.list({ nodeId: node.nodeId, topics: ['silence'] });
  expect(begun.map(({ text }) => text)).toEqual(['began maintenance: a new kernel']);
  const own = async () =>
    (await server.as(viewer).silences.list({})).filter(({ matcher }) =>
      matcher.nodeIds.includes(node.nodeId),
    );
  expect(await own()).toMatchObject([{ id: said.id, createdBy: 'rebooting' }]);

  // The node returns and ends its own silence.
  await node.startConnected();
  expect(await node.uplink.askAlerts(said)).toEqual({ id: said.id });
  expect(await node.uplink.askAlerts({ ask: 'unsilence' })).toEqual({ ended: 1 });
  expect(await node.uplink.askAlerts(said)).toEqual({ id: said.id });
  expect(await own()).toEqual([]);
}, 60_000);

async function saveChannel(name: string) {
  const values = { address: receiver.url };
  const edit = { name, kind: 'webhook', values, terms: channelTerms.parse({}) } as const;
  return server.as(admin).channels.save(edit);
}

async function routeTo(id: string) {
  const steps = [{ afterMs: 0, channelIds: [id] }];
  const route = alertRoute.parse({ name: 'all', matcher: {}, steps, gatherMs: 0 });
  await server.as(admin).routes.save(route);
}

function critical(nodeId: string): Condition {
  return {
    ...{ key: `check:${nodeId}:linux.disks`, kind: 'check', nodeId, nodeName: 'gate' },
    ...{ zone: 'default', groups: [], check: 'linux.disks', severity: 'critical' },
    ...{ sinceMs: Date.now(), text: 'full', isFlapping: false },
  };
}

test('zone notifiers receive the fallback configuration, and the server resumes from their log', async () => {
  const { id } = await saveChannel('ops');
  const gate = await startAgent('gate', true);
  const plain = await startAgent('plain', false);
  await using _gate = gate.agent;
  await using _plain = plain.agent;
  expect(gate.book.config?.channels).toMatchObject([
    { id, name: 'ops', kind: 'webhook', values: { address: receiver.url } },
  ]);
  expect(plain.book.config).toMatchObject({ channels: [], routes: [], silences: [] });

  await routeTo(id);
  await gate.agent.until(
    'it hears of the route',
    () => gate.book.config?.routes[0]?.gatherMs === 0,
  );
  expect(plain.book.config?.routes).toEqual([]);

  // The agent's dispatcher sends a notification, as it does when no server is reachable.
  const { config } = gate.book;
  if (config === undefined) throw new Error('there are no orders');
  const desk = new AlertDispatcher(
    {
      ...{ clock: systemClock, random: seededRandom(1), log: quietLog, courier },
      ...{ notes: () => [], onNotified: (told) => gate.book.keep(told) },
    },
    dispatcherSettings(config, []),
    NOTHING_SAVED,
  );
  desk.evaluate(dispatcherSettings(config, []), {
    conditions: [critical(gate.agent.nodeId)],
    gone: [],
  });
  await desk.stop();
  expect(receiver.titles).toEqual(['problem: gate: full']);

  // The server does not know this check, so it closes the alert and notifies the same recipients.
  await gate.agent.until('the server told the end', () => receiver.messages.length > 1);
  expect(receiver.messages.map(({ kind }) => kind)).toEqual(['problem', 'closed']);
  const [problem, recovery] = receiver.messages;
  expect(recovery?.incidents[0]?.id).toBe(problem?.incidents[0]?.id);
  expect(gate.book.unreported).toBeUndefined();
  const incident = await server.as(viewer).alerts.one({ id: recovery?.incidents[0]?.id ?? '' });
  expect(JSON.stringify(incident)).toContain('ops was notified by gate');
}, 180_000);

test('a standalone agent receives a fallback configuration for its own alerts', async () => {
  const { id } = await saveChannel('pager');
  await using agent = new TestAgent(server, 'lone');
  await agent.enrol(server);
  const book = new AlertConfigStore(agent.directory, quietLog);
  agent.start();
  const self = () => ({ mayRelay: false, addresses: [], isLone: true });
  const zones = { self, take: () => undefined, onApplied: () => () => {} };
  agent.uplink.follow({ alerts: book, zones });
  const hasChannel = () => book.config?.channels.some((channel) => channel.id === id) ?? false;
  await agent.until('it has channels', hasChannel);
}, 60_000);

test('a channel runs only programs allowed on the server host', async () => {
  const terms = channelTerms.parse({});
  const run = (command: string) =>
    server.as(admin).channels.test({ name: 'siren', kind: 'exec', values: { command }, terms });
  expect(await run('/bin/true')).toMatchObject({ isDelivered: true });
  const refused = await run('/bin/false');
  expect(refused.isDelivered).toBe(false);
  expect(refused.response).toMatch(
    /\/bin\/false is not allowed on this host; add it to OPSBRO_ALERTS_PROGRAMS/,
  );
});

test('a user who cannot edit a channel sees a redacted destination', async () => {
  const terms = channelTerms.parse({});
  const values = { topic: 'ops-7f3k2m', server: 'https://ntfy.sh' };
  await server.as(admin).channels.save({ name: 'phones', kind: 'ntfy', values, terms });
  const seenBy = async (user: User) =>
    (await server.as(user).channels.list()).find(({ name }) => name === 'phones');
  expect(await seenBy(admin)).toMatchObject({ target: 'ntfy, ntfy.sh/ops…', values });
  expect(await seenBy(viewer)).toMatchObject({ target: 'ntfy, ntfy.sh/ops…', values: {} });
});

test('a notifier receives a rota only if its agent knows rotas', async () => {
  const channelIds = [(await saveChannel('ada')).id, (await saveChannel('bo')).id];
  const gate = await startAgent('gate-3', true);
  await using _gate = gate.agent;
  const start = new Date().toISOString().slice(0, 10).concat(' 00:00');
  const rota = { start, timeZone: 'UTC', overrides: [] };
  const route = {
    name: 'rota',
    matcher: { group: 'db' },
    steps: [{ afterMs: 0, channelIds, rota }],
  };
  const step = () => gate.book.config?.routes.find(({ name }) => name === 'rota')?.steps[0];
  const { id } = await server.as(admin).routes.save(route);
  await gate.agent.until('it has the rota', () => step()?.rota !== undefined);
  expect(step()).toEqual(route.steps[0]);

  await server.database.query(`UPDATE "Node" SET capabilities = capabilities - 'rotas'`);
  await server.as(admin).routes.save({ ...route, id });
  await gate.agent.until('it has plain channels', () => step()?.rota === undefined);
  expect(step()).toEqual({ afterMs: 0, channelIds: channelIds.slice(0, 1) });
}, 60_000);

import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { alertRoute } from '@/common/alerting/alert-route';
import { channelTest } from '@/common/alerting/channel';
import { addCheckEvents } from '@/server/monitoring/checks/check-event-store';
import { admin, startTestServer, type TestServer } from '../../support/test-server';
import { AlertRig } from './alert-rig';

const OUTPUT = '/var is 97 % full';

let rig: AlertRig;
let server: TestServer;
let incidentId: string;

/** A resolved alert from yesterday. */
beforeAll(async () => {
  // Notifications use the sender's time zone.
  vi.stubEnv('TZ', 'Asia/Kolkata');
  rig = await AlertRig.start();
  await rig.addNodes('db-1');
  await rig.database.query(`UPDATE "Node" SET "memberOf" = '{db}'`);
  await rig.addChannel('ops');
  await rig.route('ops');
  await rig.look();
  const atMs = rig.clock.wallMs();
  await rig.check('db-1', 'linux.disks', 'critical', 'critical');
  const event = { kind: 'state', from: 'ok', to: 'critical', output: OUTPUT } as const;
  await addCheckEvents(rig.database, [
    { nodeId: 'db-1', events: [{ ...event, check: 'linux.disks', atMs }] },
  ]);
  await rig.look();
  await rig.pass(60_000);
  await rig.check('db-1', 'linux.disks', 'ok');
  await rig.pass(60_000);
  expect(rig.receiver.messages.map(({ kind }) => kind)).toEqual(['problem', 'recovery']);
  rig.receiver.messages.length = 0;
  await rig.pass(86_400_000);
  server = await startTestServer({ database: rig.database, clock: rig.clock });
  const { rows } = await server.as(admin).alerts.history({});
  incidentId = rows[0]?.id ?? '';
});

afterAll(async () => {
  vi.unstubAllEnvs();
  await server?.[Symbol.asyncDispose]();
  await rig?.[Symbol.asyncDispose]();
});

function form(values: Readonly<Record<string, string>> = {}) {
  return channelTest.parse({
    name: 'new room',
    kind: 'webhook',
    values: { address: rig.receiver.url, ...values },
    terms: {},
    incidentId,
  });
}

test('a channel is tested with a past alert, marked as a test', async () => {
  const preview = await server.as(admin).channels.preview(form());
  expect(preview.subject).toBe('a test: db-1: /var is 97 % full');
  expect(preview.text).toContain(OUTPUT);
  expect(preview.text).toMatch(/^This is a test with alert 1: Ada is testing this channel\./);

  const trial = await server.as(admin).channels.test(form());
  expect(trial.isDelivered).toBe(true);
  const [sent] = rig.receiver.messages;
  // The preview matches the sent message, including the time zone.
  expect(sent).toMatchObject({ kind: 'test', text: preview.text, subject: preview.subject });
  expect(preview.text).toMatch(/since .*:30/);
  // Resolving the test incident at the receiver must not resolve the real one.
  expect(sent?.incidents[0]?.id).not.toBe(incidentId);
});

test('a draft template renders the notification, which is still marked as a test', async () => {
  const long = '{{ incidents[0].changes[0].text }}';
  const { text, problems } = await server.as(admin).channels.preview(form({ long }));
  expect(text).toBe(`This is a test:\n${OUTPUT}`);
  expect(problems).toEqual({});
});

test('a render error includes its position, and an invalid template is rejected', async () => {
  const channels = server.as(admin).channels;
  const { problems } = await channels.preview(
    form({ subject: 'a test\n{{ incidents[0].titel }}' }),
  );
  expect(problems).toEqual({ subject: expect.stringMatching(/^line 2, column \d+: .*titel/) });
  await expect(channels.preview(form({ subject: '{{ severity' }))).rejects.toThrow(
    /“Subject”, column \d+/,
  );
});

test('an unsaved route previews the recipients of an alert, with reasons', async () => {
  const routes = server.as(admin).routes;
  const now = await routes.preview({ incidentId });
  expect(now.channels).toEqual([{ id: 'ops', name: 'ops', afterMs: 0, route: 'all' }]);
  expect(now.routes).toEqual([{ name: 'all', takes: [], misses: null }]);

  const steps = [{ afterMs: 900_000, channelIds: ['ops'] }];
  const edited = {
    ...alertRoute.parse({ name: 'all', matcher: { group: 'db' }, steps }),
    id: 'all',
  };
  const later = await routes.preview({ incidentId, route: edited });
  expect(later.channels).toMatchObject([{ afterMs: 900_000, route: 'all' }]);
  expect(later.routes).toEqual([{ name: 'all', takes: ['nodes in db'], misses: null }]);

  const matcher = { group: 'db', severities: ['warning' as const] };
  const never = await routes.preview({ incidentId, route: { ...edited, matcher } });
  expect(never.channels).toEqual([]);
  expect(never.routes).toEqual([
    { name: 'all', takes: ['warning', 'nodes in db'], misses: 'warning' },
  ]);
  expect(await routes.preview({ incidentId })).toEqual(now);
});

test('a scheduled route is evaluated at a given time and rejects an unknown time zone', async () => {
  const routes = server.as(admin).routes;
  const hours = { from: '08:00', until: '18:00', timeZone: 'Europe/Paris' };
  const steps = [{ afterMs: 0, channelIds: ['ops'] }];
  const route = { ...alertRoute.parse({ name: 'day', matcher: {}, hours, steps }), id: 'all' };
  const told = (atMs: number) => routes.preview({ incidentId, route, atMs });
  const words = '08:00–18:00 in Europe/Paris';
  const [day, night] = [await told(Date.UTC(2026, 6, 1, 6)), await told(Date.UTC(2026, 6, 1, 16))];
  expect(day.channels).toMatchObject([{ id: 'ops', route: 'day' }]);
  expect(day.routes).toEqual([{ name: 'day', takes: [words], misses: null }]);
  expect(night.channels).toEqual([]);
  expect(night.routes).toEqual([{ name: 'day', takes: [words], misses: words }]);

  const elsewhere = { ...route, hours: { ...route.hours, timeZone: 'Europe/Pairs' } };
  await expect(routes.save(elsewhere as typeof route)).rejects.toThrow(
    'Unknown time zone "Europe/Pairs"',
  );
});

test('channel tests and route previews reject an unknown alert', async () => {
  const nobody = { ...form(), incidentId: '99' };
  await expect(server.as(admin).channels.preview(nobody)).rejects.toThrow('Alert 99 not found');
  await expect(server.as(admin).routes.preview({ incidentId: '99' })).rejects.toThrow(
    'Alert 99 not found',
  );
});

test('a channel lists its deliveries, newest first', async () => {
  const sent = await server.as(admin).channels.deliveries({ id: 'ops' });
  expect(sent.map(({ kind, state }) => [kind, state])).toEqual([
    ['recovery', 'delivered'],
    ['problem', 'delivered'],
  ]);
  expect(await server.as(admin).channels.deliveries({ id: 'nobody' })).toEqual([]);
});

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import { FakeClock } from '../../support/fake-clock';
import { admin, startTestServer, type TestServer, viewer } from '../../support/test-server';
import { seedHistory } from './reports/seed-history';

const NOW = Date.parse('2026-04-10T12:00Z');
const clock = new FakeClock(NOW);
let server: TestServer;

beforeAll(async () => {
  server = await startTestServer({ clock });
});
afterAll(() => server[Symbol.asyncDispose]());

const SHOP = { kind: 'monitor', id: 'shop' } as const;
const components = [
  { ...SHOP, label: 'Store & <more>' },
  { kind: 'role', id: 'web.api', label: 'API' } as const,
];
const api = () => server.as(admin).statusPage;
const show = () => server.services.statusPage.show();
const get = (path: string) => fetch(`${server.url}/status/${path}`);
const seed = (name: string, states: Record<string, string>) =>
  seedHistory(server, name, states, NOW);

beforeEach(async () => {
  await server.database.query('TRUNCATE "Monitor", "AlertSilence", "IncidentNote" CASCADE');
  await api().save({ isEnabled: true, components });
});

function plan(startsMs: number, duration: string, rule?: string) {
  const recurrence = rule === undefined ? null : { rule, timeZone: 'UTC' };
  return server.as(admin).silences.create({
    kind: 'maintenance',
    matcher: {},
    reason: 'private',
    startsMs,
    duration,
    recurrence,
  });
}

test("a monitor's warning is operational, and a role's is degraded", async () => {
  for (const name of ['shop', 'role:web.api']) await seed(name, { '2026-04-01': 'warning' });
  expect((await show())?.components.map(({ state, days }) => [state, days.at(-1)])).toEqual([
    ['ok', 'ok'],
    ['warning', 'warning'],
  ]);
});

test.each([
  ['weekly', { startMs: NOW - 600_000, hours: 2, rule: 'FREQ=WEEKLY' }, 3],
  ['daily', { startMs: NOW - 600_000, hours: 1, rule: 'FREQ=DAILY' }, 15],
  ['limited', { startMs: NOW, hours: 1, rule: 'FREQ=DAILY;COUNT=2' }, 2],
  ['long', { startMs: NOW + 13 * DAY_MS, hours: 72 }, 1],
  ['distant', { startMs: NOW + 15 * DAY_MS, hours: 1 }, 0],
])(
  '%s maintenance has whole windows, each listed once',
  async (_, { startMs, hours, rule }, count) => {
    await plan(startMs, `${hours}h`, rule);
    await plan(startMs, `${hours}h`, rule);
    const windows = (await show())?.maintenance.map((one) => [one.label, one.endMs - one.startMs]);
    expect(windows).toEqual(Array(count).fill(['All services', hours * HOUR_MS]));
  },
);

test('planned downtime does not colour its day, but an overrun does', async () => {
  await plan(Date.parse('2026-04-01T02:00Z'), '1h', 'FREQ=DAILY');
  await seed('shop', {
    '2026-04-08': 'ok',
    '2026-04-08T02:10Z': 'critical',
    '2026-04-08T02:20Z': 'ok',
    '2026-04-09T02:10Z': 'critical',
    '2026-04-10': 'ok',
  });
  expect((await show())?.components[0]?.days.slice(-4)).toEqual([null, 'ok', 'critical', 'ok']);
});

test('an incident sets the status until it is resolved, and can be corrected and deleted', async () => {
  for (const name of ['shop', 'role:web.api']) await seed(name, { '2026-04-01': 'ok' });
  const { id } = await api().createIncident({
    title: 'Payments fail',
    text: 'Typo',
    impact: 'outage',
    components: [SHOP],
  });
  expect(await show()).toMatchObject({
    state: 'critical',
    components: [{ state: 'critical' }, { state: 'ok' }],
    notes: [{ labels: ['Store & <more>'] }],
  });
  expect(JSON.stringify(await show())).not.toMatch(/shop|web\.api|Ada/);
  const updateId = (await server.as(viewer).statusPage.incidents())[0]?.updates[0]?.id;
  await api().updateIncident({ id, status: 'resolved', text: 'Fixed' });
  await api().updateIncident({ id, updateId, status: 'identified', text: 'Cause found' });
  expect(await show()).toMatchObject({
    state: 'ok',
    notes: [{ impact: 'outage', updates: [{ text: 'Fixed' }, { text: 'Cause found' }] }],
  });
  await api().removeIncident({ id });
  expect((await show())?.notes).toEqual([]);
});

test('an incident neither hides an outage nor names an unpublished service', async () => {
  await seed('shop', { '2026-04-01': 'critical' });
  const note = { title: 'Slow', text: 'Slow', components: [SHOP] };
  await api().createIncident(note);
  expect((await show())?.components[0]?.state).toBe('critical');
  await api().save({ isEnabled: true });
  expect(await show()).toMatchObject({ state: 'warning', notes: [{ labels: [] }] });
  await expect(api().createIncident(note)).rejects.toThrow(
    'The monitor shop is not on the status page.',
  );
});

test('the feed has updates, outages and maintenance as text, and is stable over time', async () => {
  await seed('shop', { '2026-04-01': 'critical', '2026-04-02': 'ok' });
  await plan(NOW + DAY_MS, '2h');
  await api().createIncident({ title: 'Slow', text: '<b>\u001b' });
  const feed = await (await get('feed.atom')).text();
  expect(feed.match(/(?<=<title>)[^<]+/g)).toEqual([
    'Service status',
    'Investigating: Slow',
    'Maintenance: All services',
    'Outage ended: Store &#38; &#60;more&#62;',
  ]);
  expect(feed).toContain('&#60;b&#62;\ufffd');
  clock.jumpWall(60_000);
  server.services.statusPage.clearCache();
  expect(await (await get('feed.atom')).text()).toBe(feed);
  clock.jumpWall(-60_000);
});

test.each([
  ['pending', 'pending', 'Monitoring paused'],
  ['stale', 'pending', 'Monitoring paused'],
  ['stale', 'unknown', 'Outage'],
  ['unknown', 'critical', 'Outage'],
  ['ok', 'pending', 'Outage ended'],
])('an outage followed by %s and %s is announced as %s', async (second, third, title) => {
  await seed('role:web.api', {
    '2026-04-01': 'critical',
    '2026-04-02': second,
    '2026-04-03': third,
  });
  expect(await (await get('feed.atom')).text()).toContain(`<title>${title}: API</title>`);
});

test('badges can be embedded, and exist only for what is published', async () => {
  for (const name of ['role:web.api', 'internal']) await seed(name, { '2026-04-01': 'ok' });
  const badge = await get('badge.svg?service=API');
  expect(badge.headers.get('cross-origin-resource-policy')).toBe('cross-origin');
  expect(await badge.text()).toContain('API: Operational');
  expect(await (await get('badge.svg?service=API&show=uptime')).text()).toContain('100 % uptime');
  expect(await (await get('badge.svg')).text()).toContain('Service status: No data');
  for (const name of ['internal', 'shop', ''])
    expect((await get(`badge.svg?service=${name}`)).status).toBe(404);
  await api().save({ isEnabled: false, components });
  for (const path of ['badge.svg', 'feed.atom']) expect((await get(path)).status).toBe(404);
});

test('a monitor with a long title can be published under its suggested name', async () => {
  const definition = { type: 'heartbeat', period: '1d', title: 'a'.repeat(200) } as const;
  await server.as(admin).monitors.save({ name: 'long', definition });
  await api().save({ isEnabled: true, components: [...(await api().candidates())] });
  expect((await show())?.components).toHaveLength(1);
});

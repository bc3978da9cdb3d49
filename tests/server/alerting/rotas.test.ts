import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import { withResolvedRotas } from '@/server/alerting/fallback/resolved-rotas';
import { FakeClock } from '../../support/fake-clock';
import { admin, startTestServer, type TestServer, viewer } from '../../support/test-server';
import { addNodes } from '../fleet/nodes/fleet';

/** A Wednesday, in the second week of the rota. */
const NOW_MS = Date.parse('2026-10-21T12:00Z');
const clock = new FakeClock(NOW_MS);
let server: TestServer;
const ids: Record<string, string> = {};

const api = () => server.as(admin);
const ROTA = { start: '2026-10-12 09:00', timeZone: 'Europe/Paris' };
const to = (...names: string[]) => ({
  afterMs: 0,
  channelIds: names.map((name) => ids[name] ?? ''),
});
const tonight = (name: string) => ({
  fromMs: NOW_MS + 4 * HOUR_MS,
  untilMs: NOW_MS + 19 * HOUR_MS,
  channelId: ids[name] ?? '',
});
const saveChannel = (name: string, more = {}) =>
  api().channels.save({
    ...(ids[name] && { id: ids[name] }),
    name,
    kind: 'webhook',
    values: { address: 'http://127.0.0.1:9/secret-path' },
    terms: {},
    ...more,
  });
const save = (edit: object) =>
  api().routes.save({ name: 'On call', matcher: {}, steps: [], ...edit });
const saveRota = () => save({ steps: [{ ...to('a', 'b', 'c'), rota: ROTA }] });
const storedStep = async () => (await api().routes.list())[0]?.steps[0];
const apply = (text: string) =>
  api().provisioning.applyFiles({ files: [{ path: 'a.yaml', text }] });

/** Each day's recipients or reasons, as a viewer sees them. */
async function week(request = {}): Promise<string[]> {
  const { days } = await server.as(viewer).routes.week({ timeZone: 'Europe/Paris', ...request });
  return days.map(({ spans }) =>
    spans
      .map(({ recipients, notes }) => [...recipients.map(({ name }) => name), ...notes].join(', '))
      .join(' | '),
  );
}

beforeAll(async () => {
  server = await startTestServer({ clock });
  await addNodes(
    server,
    ['db-1', 'web-1', 'web-2'].map((name) => ({ id: name, name })),
    NOW_MS,
  );
  await server.database.query(
    `UPDATE "Node" SET "memberOf" = ARRAY['linux', split_part(name, '-', 1)]`,
  );
});
afterAll(() => server[Symbol.asyncDispose]());
beforeEach(async () => {
  await server.database.query('DELETE FROM "AlertRoute"');
  await server.database.query('DELETE FROM "AlertSilence"');
  for (const name of ['a', 'b', 'c', 'guest']) ids[name] = (await saveChannel(name)).id;
});

test('the week shows handovers and overrides in local days, across a clock change', async () => {
  const { id } = await saveRota();
  await api().routes.addOverride({ routeId: id, ...tonight('guest') });
  expect(await week()).toEqual(['b | guest', 'guest | b', 'b', 'b', 'b', 'b | c', 'c']);
  const { days } = await api().routes.week({ timeZone: 'Europe/Paris' });
  expect(days.map(({ startMs, endMs }) => (endMs - startMs) / HOUR_MS)[4]).toBe(25);
  expect(days[5]?.spans[1]?.startMs).toBe(Date.parse('2026-10-26T08:00Z'));
  expect(JSON.stringify(days)).not.toContain('secret-path');
  await api().routes.removeOverride({ routeId: id, ...tonight('guest') });
  expect((await week())[0]).toBe('b');
  expect((await week({ week: 1 })).at(-1)).toBe('a');
});

test('the week says why nobody is notified', async () => {
  const { id } = await save({
    steps: [to('guest')],
    hours: { weekdays: ['WE'], timeZone: 'Europe/Paris' },
  });
  expect((await week()).slice(0, 2)).toEqual(['guest', 'No route matches']);
  await saveChannel('guest', { terms: { severity: 'critical' } });
  expect((await week({ severity: 'warning' }))[0]).toBe('guest has the minimum severity critical');
  await save({ id, steps: [{ ...to('a', 'b'), rota: ROTA }] });
  await saveChannel('b', { isOn: false });
  expect((await week())[0]).toBe('a, b is disabled');
  await saveChannel('a', { isOn: false });
  expect((await week())[0]).toBe('Every channel of the rota is disabled');
  await api().silences.create({ matcher: {}, reason: 'move', duration: '2d' });
  expect((await week())[1]).toBe('Silenced: move');
});

test('the week is for the most nodes, and names those that are routed differently', async () => {
  await save({ matcher: { group: 'db' }, steps: [to('a')] });
  await save({ matcher: { checks: ['monitors.*'] }, steps: [to('c')] });
  await save({ matcher: { group: 'linux' }, steps: [to('b')] });
  expect((await api().routes.week({})).nodeSets).toMatchObject([
    { nodeName: 'web-1', count: 2 },
    { nodeName: 'db-1', count: 1 },
  ]);
  const scopes = [
    {},
    { group: 'db' },
    { nodeId: 'DB-1' },
    { group: 'web' },
    { check: 'monitors.shop' },
  ];
  const days = await Promise.all(scopes.map(async (scope) => (await week(scope))[0]));
  expect(days).toEqual(['b', 'a', 'a', 'b', 'c']);
  await expect(week({ group: 'dbs' })).rejects.toThrow('No node is in dbs.');
  await expect(week({ nodeId: 'db-9' })).rejects.toThrow('Node db-9 not found.');
  await expect(week({ timeZone: 'Paris' })).rejects.toThrow('Europe/Paris');
});

test('a shadowed route is reported before saving, on saving and afterwards', async () => {
  await save({ name: 'Databases', matcher: { group: 'db' }, steps: [to('a')] });
  const route = { name: 'Disks', matcher: { group: 'db & linux' }, steps: [to('b')] };
  const warnings = [expect.stringContaining('“Disks” is unreachable, because “Databases”')];
  expect(await api().routes.check(route)).toMatchObject({ warnings });
  expect(await save(route)).toMatchObject({ warnings });
  expect((await api().routes.status()).map(({ shadowed }) => shadowed)).toEqual([
    null,
    ...warnings,
  ]);
});

test('a client that does not know rotas cannot drop one', async () => {
  const { id } = await saveRota();
  await api().routes.addOverride({ routeId: id, ...tonight('guest') });
  const before = await storedStep();
  const [{ matching: _, ...listed }] = await api().routes.list();
  for (const edit of [listed, { id, steps: [to('guest'), { ...to('a', 'b', 'c'), afterMs: 1 }] }]) {
    await save(edit);
    expect((await api().routes.list())[0]?.steps.at(-1)?.rota).toEqual(before?.rota);
  }
  await expect(save({ id, steps: [to('a', 'b')] })).rejects.toThrow('"rota": null to remove it');
  await save({ id, steps: [{ ...to('a', 'b'), rota: null }] });
  expect(await storedStep()).toEqual(to('a', 'b'));
});

test('an edit keeps overrides, and warns if it shifts the current week', async () => {
  const { id } = await saveRota();
  await api().routes.addOverride({ routeId: id, ...tonight('guest') });
  expect(await save({ id, steps: [{ ...to('b', 'c'), rota: ROTA }] })).toMatchObject({
    warnings: [expect.stringMatching(/from “b” to “c”.*list “b” first.*2026-10-19 09:00/)],
  });
  expect((await storedStep())?.rota?.overrides).toEqual([tonight('guest')]);
});

test('a channel in a rota or an upcoming override cannot be removed', async () => {
  const { id } = await saveRota();
  await api().routes.addOverride({ routeId: id, ...tonight('guest') });
  for (const name of ['c', 'guest'])
    await expect(api().channels.remove({ id: ids[name] ?? '' })).rejects.toThrow('“On call” uses');
});

test.each([
  [{ untilMs: NOW_MS }, 'must end after it starts'],
  [{ fromMs: 0, untilMs: NOW_MS }, 'has already ended'],
  [{ channelId: 'nobody' }, 'Channel nobody not found'],
  [{ step: 1 }, 'needs the step of a rota: 0'],
])('the override %o is refused', async (wrong, message) => {
  const { id } = await saveRota();
  await expect(
    api().routes.addOverride({ routeId: id, ...tonight('a'), ...wrong }),
  ).rejects.toThrow(message);
});

const FILE = `routes:
  - name: On call
    steps:
      - channels: [a, b, c]
        rota:
          start: 2026-10-12T09:00:00
          timezone: Europe/Paris
`;
const overridden = (override: string) => `${FILE}          overrides:\n            - ${override}\n`;

test('a file keeps the overrides of the dashboard unless it lists its own', async () => {
  await apply(FILE);
  const [{ id }] = await api().routes.list();
  // From the second 02:30 of that night.
  const repeated = {
    ...tonight('guest'),
    fromMs: Date.parse('2026-10-25T01:30Z'),
    untilMs: NOW_MS + 5 * DAY_MS,
  };
  await api().routes.addOverride({ routeId: id, ...repeated });
  expect((await apply(FILE)).changes).toEqual([]);
  const { text } = await api().provisioning.export();
  await server.database.query('DELETE FROM "AlertRoute"');
  await apply(text);
  expect((await storedStep())?.rota).toEqual({ ...ROTA, overrides: [repeated] });
  const { warnings } = await apply(
    overridden('{ from: 2026-10-21 18:00, until: 2026-10-22 09:00, channel: a }'),
  );
  expect(warnings).toContainEqual(
    expect.stringMatching(/^a.yaml:\d.*override for “guest” .* is removed/),
  );
  expect((await storedStep())?.rota?.overrides).toEqual([tonight('a')]);
  await apply(FILE.replace(/ +rota:.*/s, ''));
  expect(await storedStep()).toEqual(to('a', 'b', 'c'));
});

test.each([
  [FILE.replace('T09:00:00', ''), /:6: .*date and time/],
  [FILE.replace(':00:00', ':00+02:00'), /:6: .*without an offset/],
  [FILE.replace('10-12', '02-30'), /:6: .*day 30 does not exist/],
  [FILE.replace('Europe/Paris', 'CEST'), /:7: .*Europe\/Paris/],
  [FILE.replace('timezone', 'timeZone'), /did you mean timezone/],
  [
    overridden('{ from: 2027-03-28 02:30, until: 2027-03-29 09:00, channel: a }'),
    /:9: from: .*clock change/,
  ],
  [
    overridden('{ from: 2027-01-04 09:00, until: 2027-01-10, channel: a }'),
    /:9: until: .*and a time/,
  ],
  [
    overridden('{ from: 2027-01-04 18:00, until: 2027-01-04 09:00, channel: a }'),
    /:9: .*end after/,
  ],
  [
    overridden('{ from: 2027-01-04 18:00, until: 2027-01-05 09:00, channel: guset }'),
    /:9: .*did you mean “guest”/,
  ],
])('mistake %# in a file is reported with its line', async (text, message) => {
  await expect(apply(text)).rejects.toThrow(message);
});

test('an agent that does not know rotas gets the channels on call within the next day', async () => {
  await saveRota();
  const routes = await api().routes.list();
  const stepAt = (atMs: number, available = Object.values(ids)) =>
    withResolvedRotas(routes, available, atMs)[0]?.steps[0];
  expect(stepAt(NOW_MS)).toEqual(to('b'));
  expect(stepAt(NOW_MS + 4 * DAY_MS)).toEqual(to('b', 'c'));
  expect(stepAt(NOW_MS, to('a').channelIds)).toEqual(to('a'));
});

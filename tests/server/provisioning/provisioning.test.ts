import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import { readConfigSources } from '@/server/cli/commands/config-sources';
import { FakeClock } from '../../support/fake-clock';
import { admin, startTestServer, type TestServer } from '../../support/test-server';
import { addNodes } from '../fleet/nodes/fleet';
import { seedHistory } from '../status-page/reports/seed-history';

const EXAMPLE = readFileSync('examples/alerting.yaml', 'utf8');
const clock = new FakeClock(Date.parse('2026-03-10'));
let server: TestServer;

const api = () => server.as(admin);
const exported = async () => (await api().provisioning.export()).text;
const auditLog = async () =>
  (await server.database.query('SELECT entry::text FROM "AuditEntry" entry')).rows;
const apply = (text: string, options = {}, secret = 'hunter2') =>
  api().provisioning.applyFiles({
    files: [{ path: 'a.yaml', text, secrets: { 'env:SMTP_PASSWORD': secret } }],
    ...options,
  });
const actions = async (text: string, options = {}) =>
  (await apply(text, options)).changes.map(({ action, kind, name }) =>
    `${action} ${kind} ${name}`.trim(),
  );

beforeAll(async () => {
  server = await startTestServer({ clock });
  await addNodes(
    server,
    [
      { id: 'n1', name: 'db-1' },
      { id: 'n2', name: 'clone' },
      { id: 'n3', name: 'clone' },
    ],
    clock.wallMs(),
  );
});
afterAll(() => server[Symbol.asyncDispose]());
beforeEach(async () => {
  for (const table of ['AlertChannel', 'AlertRoute', 'AlertSilence', 'StatusPage'])
    await server.database.query(`DELETE FROM "${table}"`);
});

test('a dry run predicts the changes, which are audited and made only once', async () => {
  const [before, { length }] = [await exported(), await auditLog()];
  const plan = await apply(EXAMPLE, { dryRun: true });
  expect(await exported()).toBe(before);
  expect(await apply(EXAMPLE)).toEqual({ ...plan, dryRun: false });
  expect(await actions(EXAMPLE, { prune: true })).toEqual([]);
  expect(await actions(await exported(), { prune: true })).toEqual([]);
  expect(await exported()).toContain('match: {}');
  expect(await auditLog()).toHaveLength(length + 6);
  expect(await server.services.audit.verify()).toMatchObject({ ok: true, headMatches: true });
  expect(await api().silences.list()).toMatchObject([
    { window: { startMs: Date.parse('2026-03-15T01:00Z') } },
  ]);
  expect(JSON.stringify([plan, await exported(), await auditLog()])).not.toContain('hunter2');
});

test('an ambiguous time zone is applied with a warning, the first time and later', async () => {
  const ambiguous = EXAMPLE.replaceAll('Europe/Paris', 'PST');
  const warnings = expect.arrayContaining([expect.stringMatching(/"PST".* America\/Los_Angeles/)]);
  expect(await apply(ambiguous)).toMatchObject({
    changes: expect.objectContaining({ length: 6 }),
    warnings,
  });
  expect(await apply(ambiguous)).toMatchObject({ changes: [], warnings });
});

test('concurrent applies create each entry once', async () => {
  expect((await Promise.all([actions(EXAMPLE), actions(EXAMPLE)])).flat()).toHaveLength(6);
});

test('what the API created is exported by name and applies without a change', async () => {
  const { id } = await api().channels.save({
    name: '007',
    kind: 'webhook',
    values: { address: 'https://example.org/', long: 'a: #b\n\u200f{{ severity }}' },
    terms: {},
  });
  for (const nodeIds of [
    ['n1', 'n2'],
    ['n1', 'removed'],
  ]) {
    const matcher = { nodeIds, group: '!web', items: ['/data'] };
    await api().routes.save({
      name: 'null',
      matcher,
      steps: [{ afterMs: 1_005, channelIds: [id] }],
      hours: { timeZone: 'UTC' },
      repeatMs: 30 * DAY_MS,
    });
    await api().silences.create({
      reason: 'same',
      matcher,
      startsMs: clock.wallMs() + 1_234,
      duration: '90m',
      recurrence: { rule: 'FREQ=DAILY', timeZone: 'Asia/Kolkata' },
    });
  }
  const text = await exported();
  expect(text).toContain('nodes: [ db-1, n2 ]');
  expect(text).toContain('channels: [ "007" ]');
  expect(await actions(text, { prune: true })).toEqual([]);
});

test.each([
  ['webhook', { address: 'https://example.org/hunter2' }],
  ['ntfy', { server: 'https://example.org', topic: 'hunter2' }],
  ['exec', { command: '/bin/notify hunter2' }],
] as const)('a credential in the settings of %s is not exported', async (kind, values) => {
  await api().channels.save({ name: 'a', kind, values, terms: {} });
  expect(await exported()).not.toContain('hunter2');
  expect(await actions(await exported())).toEqual([]);
});

test.each([
  ['smtp.example.org', 'other.example.org', 'the destination changed'],
  ['user: opsbro', 'user: opsbro\n      port: 2525', 'the destination changed'],
  ['user: opsbro', 'user: opsbro\n      security: tls', 'the destination changed'],
  ['name: Ops mail', 'name: Copy', 'no value is stored'],
])('a stored secret is not reused after %s becomes %s', async (from, to, message) => {
  await apply(EXAMPLE);
  await expect(apply((await exported()).replace(from, to))).rejects.toThrow(message);
});

test('a secret is replaced or removed without being shown', async () => {
  await apply(EXAMPLE);
  expect((await apply(EXAMPLE, {}, 'other')).changes).toMatchObject([
    { details: ['settings.password: (secret) → (new secret)'] },
  ]);
  await apply(EXAMPLE.replace(/ +user: .*\n.*\n/, ''));
  expect((await api().channels.list()).flatMap(({ secrets }) => secrets)).toEqual([]);
});

test('only pruning deletes, and only in the given sections', async () => {
  await apply(EXAMPLE);
  await api().silences.create({ reason: 'one-off', matcher: {}, duration: '1h' });
  expect(await actions('{ channels: [], routes: [], silences: [] }')).toEqual([]);
  await expect(apply('channels: []', { prune: true })).rejects.toThrow(
    'Route “Databases” uses this channel',
  );
  expect(await actions('silences: []', { prune: true })).toEqual([
    'delete silence Weekly patching',
  ]);
  expect(await api().silences.list()).toMatchObject([{ reason: 'one-off' }]);
  await apply('{ channels: [], routes: [] }', { prune: true });
  expect(await exported()).toContain('channels: []\nroutes: []');
});

test('routes follow the order of the file, with a warning for an unreachable one', async () => {
  await apply(EXAMPLE);
  const { warnings } = await apply(
    'routes: [{ name: Everything else, steps: [] }, { name: Databases, steps: [] }]',
  );
  expect(await api().routes.list()).toMatchObject([
    { name: 'Everything else' },
    { name: 'Databases' },
  ]);
  expect(warnings[0]).toContain('“Databases” is unreachable');
});

test('new or changed maintenance does not rewrite past availability', async () => {
  await apply(EXAMPLE);
  clock.jumpWall(7 * DAY_MS);
  expect(await actions(EXAMPLE.replace('2h', '5h'))).toEqual(['update silence Weekly patching']);
  clock.jumpWall(7 * DAY_MS);
  await seedHistory(server, 'shop', { '2026-01-01': 'critical' }, clock.wallMs());
  expect((await api().reports.availability({ kind: 'monitor' })).rows).toMatchObject([
    { maintenanceMs: 7 * HOUR_MS },
  ]);
});

test.each([
  [
    'min_severity',
    'min_severty',
    '14: channels[1].min_severty: unknown key; did you mean min_severity?',
  ],
  ['user:', 'usr:', '8: settings.usr: unknown key'],
  ['user: opsbro', 'user: #opsbro', '8: channels[0].settings.user: expected text'],
  ['{ env: SMTP_PASSWORD }', 'hunter2', '9: settings.password: a secret cannot be written'],
  ['SMTP_PASSWORD', 'PATH', '9: settings.password: env:PATH is empty or not set'],
  ['name: On call', 'name: Ops mail', '10: Channel “Ops mail” is already defined at a.yaml:2'],
  ['group: db', 'group: ! db', '18: Quote a value'],
  ['group: db', 'group: !db', '18: Quote a value'],
  ['group: db', 'group: "db &"', '18: '],
  ['group: db', 'nodes: db-2', '18: Node db-2 not found; did you mean db-1?'],
  ['group: db', 'nodes: clone', '18: Several nodes are named clone'],
  ['15m', '2d', '21: routes[0].steps[1].after: expected a duration'],
  ['[On call]', '[On cal]', '22: Channel “On cal” not found'],
  ['match: { checks: [monitors.shop] }', '', '28: silences[0].match: required'],
  ['01-04 02:00', '02-30 02:00', '31: silences[0].start: day 30 does not exist'],
  ['02:00', '02:00+01:00', '31: silences[0].start: expected a local time'],
  ['01-04 02:00', '03-29 02:30', '31: Daylight saving time skips'],
  ['Europe/Paris', 'Paris', '32: Unknown time zone'],
  ['FREQ=WEEKLY', 'FREQ=OFTEN', '33: '],
])('%s typed as %s is reported with its line, and nothing changes', async (from, to, message) => {
  const before = await exported();
  await expect(apply(EXAMPLE.replace(from, to))).rejects.toThrow(`a.yaml:${message}`);
  expect(await exported()).toBe(before);
});

test('the CLI reads a folder with its secrets, and long IDs keep their digits', async () => {
  const folder = join(server.directory, 'config');
  mkdirSync(join(folder, 'chat'), { recursive: true });
  writeFileSync(join(folder, 'a.yaml'), EXAMPLE);
  writeFileSync(
    join(folder, 'chat/b.yml'),
    'channels: [{ name: Chat, type: discord, settings: { webhook: { file: url }, thread: 1234567890123456789 } }]',
  );
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('SMTP_PASSWORD', undefined);
  expect(() => readConfigSources([folder])).toThrow(
    'a.yaml:9: The environment variable SMTP_PASSWORD is not set',
  );
  vi.stubEnv('SMTP_PASSWORD', 'hunter2');
  expect(() => readConfigSources([folder])).toThrow('b.yml:1: no such file');
  writeFileSync(
    join(folder, 'chat/url'),
    `https://discord.com/api/webhooks/123456789012345678/${'a'.repeat(68)}\r\n`,
  );
  const { changes } = await api().provisioning.applyFiles({
    files: readConfigSources([folder]),
    dryRun: true,
  });
  expect(changes[2]?.details).toContain('settings.thread: "1234567890123456789"');
});

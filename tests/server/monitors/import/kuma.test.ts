import { expect, test } from 'vitest';
import { importText } from '@/common/monitoring/import-file';
import { jsonProblem, parseJsonAssertion } from '@/common/monitoring/json-assertion';
import { selectJson } from '@/common/monitoring/json-path';
import { planExport } from '@/server/monitors/import/plan-export';
import { readExport } from '@/server/monitors/import/read-export';
import { kumaDatabase, notification } from '../../../support/kuma-database';

const SHOP = { name: 'Shop', type: 'http', url: 'https://shop.example/health', interval: 60 };
const ACCEPT = expect.stringMatching(/^Accept: text\/html/);

async function exported(rows: Parameters<typeof kumaDatabase>[1], version: 1 | 2 = 2) {
  return readExport(await importText(await kumaDatabase(version, rows), 'kuma.db'));
}

async function planned(row: object, others = {}) {
  const source = await exported({ monitor: [{ ...SHOP, ...row }], ...others });
  const [{ line, secrets }] = planExport(source.monitors, []);
  return { ...line, secrets };
}

test.each([1, 2] as const)('a default monitor of Kuma %i keeps its meaning', async (version) => {
  const [{ line }] = planExport((await exported({ monitor: [SHOP] }, version)).monitors, []);
  expect(line).toMatchObject({
    outcome: 'add',
    name: 'shop',
    notes: [],
    definition: {
      expect: '200-299',
      attempts: 1,
      interval: '1m',
      timeout: '48s',
      max_redirects: 10,
      certificate_days: 21,
      headers: [ACCEPT],
    },
  });
});

const dns = { type: 'dns', hostname: 'shop.example', dns_resolve_server: '192.0.2.53', port: 53 };
const condition = (operator: string, value: string) =>
  JSON.stringify([{ type: 'expression', variable: 'record', operator, value }]);

test.each([
  [{ active: 0 }, { paused: true }],
  [{ maxredirects: 0 }, { follow: false }],
  [{ ignore_tls: 1 }, { verify: false, certificate_days: 0 }],
  [{ accepted_statuscodes_json: '["200-299","401","999"]' }, { expect: '200-299,401' }],
  [
    { maxretries: 3, retry_interval: 60 },
    { attempts: 4, retry_interval: '1m' },
  ],
  [
    { maxretries: 38, retry_interval: 30 },
    { attempts: 20, retry_interval: '1m' },
  ],
  [{ type: 'keyword', keyword: ' ok: 1.10 ' }, { contains: ' ok: 1.10 ' }],
  [{ keyword: 'left over', invert_keyword: 1 }, { contains: '' }],
  [
    { method: 'POST', body: '<a/>', http_body_encoding: 'xml' },
    { body: '<a/>', headers: [ACCEPT, 'Content-Type: text/xml; charset=utf-8'] },
  ],
  [{ type: 'port', hostname: '2001:db8::1', port: 22 }, { target: '[2001:db8::1]:22' }],
  [{ type: 'port', hostname: 'm.example', port: 993, smtp_security: 'secure' }, { type: 'tls' }],
  [{ type: 'ping', hostname: 'gw.example' }, { target: 'gw.example' }],
  [{ ...dns, port: 5353 }, { server: '192.0.2.53:5353' }],
  [
    { ...dns, dns_resolve_type: 'PTR', hostname: '192.0.2.1' },
    { target: '1.2.0.192.in-addr.arpa' },
  ],
  [{ ...dns, conditions: condition('equals', '192.0.2.1') }, { expect: '192.0.2.1' }],
  [
    {
      type: 'push',
      push_token: 'Ab3dEf7hIj',
      interval: 86_400,
      maxretries: 2,
      retry_interval: 600,
    },
    { type: 'heartbeat', period: '1d', grace: '20m' },
  ],
])('%o becomes %o', async (row, definition) => {
  expect(await planned(row)).toMatchObject({ error: '', definition });
});

const proxy = [
  { protocol: 'http', host: 'p', port: 3128, auth: 1, username: 'u', password: 'hush' },
];

test.each([
  [{ auth_method: 'basic', basic_auth_user: 'ops', basic_auth_pass: 'hush' }, { PASSWORD: 'hush' }],
  [{ basic_auth_user: 'ops', basic_auth_pass: 'hush' }, {}],
  [{ url: 'https://ops:hush%40@shop.example/' }, { PASSWORD: 'hush@' }],
  [{ auth_method: 'bearer', bearer_token: 'hush' }, { TOKEN: 'hush' }],
  [{ headers: '{"Cookie":"a=hush"}' }, { HEADER_COOKIE: 'a=hush' }],
  [
    { auth_method: 'bearer', bearer_token: 'unused', headers: '{"Authorization":"Token hush"}' },
    { HEADER_AUTHORIZATION: 'Token hush' },
  ],
  [{ body: '{\n  "password": "hush"\n}' }, { BODY: '{ "password": "hush" }' }],
  [{ proxy_id: 1 }, { PROXY_PASSWORD: 'hush' }],
  [{ type: 'push', push_token: 'hushhush12' }, {}],
])('the credential of %o is not in the preview', async (row, expected) => {
  const { secrets, ...line } = await planned(row, { proxy });
  expect(line.outcome).toBe('add');
  expect(secrets).toEqual(expected);
  expect(JSON.stringify(line)).not.toContain('hush');
});

test.each([
  [{ upside_down: 1 }, /upside down/],
  [{ type: 'push', push_token: 'a', upside_down: 1 }, /upside down/],
  [{ type: 'keyword', keyword: 'error', invert_keyword: 1 }, /inverted keyword/],
  [{ type: 'postgres' }, /postgres is not supported. The agent/],
  [{ type: 'of-the-future' }, /of-the-future is not supported/],
  [{ auth_method: 'mtls' }, /mtls authentication/],
  [{ ip_family: 'ipv6' }, /IPv6/],
  [{ proxy_id: 7 }, /proxy that the export lacks/],
  [{ headers: '{broken' }, /headers are not valid JSON/],
  [{ accepted_statuscodes_json: '[]' }, /no status code/],
  [{ url: 'https://' }, /target/],
  [{ interval: 'often' }, /not a number/],
  [{ ...dns, dns_resolve_type: 'SOA' }, /SOA/],
  [{ ...dns, dns_resolve_server: 'dns.example' }, /IP address/],
  [{ ...dns, conditions: condition('not_equals', '192.0.2.1') }, /single "equals"/],
  [{ type: 'port', hostname: 'a', port: 1, expected_tls_alert: 'bad_certificate' }, /TLS alert/],
  [{ type: 'json-query', json_path: '$sum(a.b)', expected_value: '1' }, /no equivalent/],
  [{ type: 'json-query', json_path: 'a = 1 and b = 2', expected_value: 'true' }, /no equivalent/],
  [{ type: 'json-query', json_path: 'a', json_path_operator: 'contains' }, /no equivalent/],
])('%o is left out instead of weakened', async (row, error) => {
  expect(await planned(row)).toMatchObject({
    outcome: 'unsupported',
    title: 'Shop',
    error: expect.stringMatching(error),
  });
});

test.each([
  [{ description: 'Front page' }, /description/],
  [{ timeout: 240 }, /timeout is 1m instead of 4m/],
  [{ resend_interval: 5 }, /Reminders/],
  [{ url: 'http://grafana:3000' }, /may not resolve grafana/],
  [{ url: 'https://shop.example/?apikey=1' }, /all users can see/],
  [{ url: 'https://ops:a%40@shop.example/' }, /percent-decoded/],
  [{ type: 'json-query', json_path: 's = 5', expected_value: 'true' }, /in quotes/],
  [{ type: 'json-query', json_path: '$count(a)', expected_value: '1' }, /is a list/],
  [{ cache_bust: 1 }, /no-cache/],
  [{ type: 'ping', hostname: 'gw.example', packet_size: 1_472 }, /packet size/],
  [{ ...dns, dns_resolve_server: '192.0.2.53, 192.0.2.54' }, /only 192.0.2.53/],
])('the preview names what differs for %o', async (row, note) => {
  expect((await planned(row)).notes).toEqual([expect.stringMatching(note)]);
});

test.each([
  { url: 'http://localhost:8080/' },
  { url: 'https://[::1]/health' },
  { type: 'port', hostname: '127.0.0.1', port: 22 },
  { type: 'ping', hostname: '::1' },
  { ...dns, dns_resolve_server: '127.0.0.53', port: 5353 },
  { proxy_id: 1 },
])('%o never moves between nodes', async (row) => {
  const proxies = [{ protocol: 'http', host: '127.0.0.1', port: 3128 }];
  const { monitors } = await exported({ monitor: [{ ...SHOP, ...row }], proxy: proxies });
  expect([...planExport(monitors, [], 'web-1')][0].line.definition).toMatchObject({
    nodes: ['web-1'],
    paused: false,
  });
  expect([...planExport(monitors, [])][0].line.definition).toMatchObject({
    nodes: [],
    paused: true,
  });
});

const RESPONSE = JSON.stringify({
  status: 'ok',
  n: 5,
  s: '5',
  version: '1.10',
  none: null,
  list: ['bad'],
  'a-b': 'x',
  items: [
    { name: 'db', up: true },
    { name: 'mq', up: false },
  ],
});

// The verdicts are those of Uptime Kuma 2.5.3.
test.each([
  ['status', '==', 'ok', true],
  ['$.status', '==', 'bad', false],
  ['n', '==', '5', true],
  ['s', '==', '5', true],
  ['version', '==', '1.10', true],
  ['version', '==', '1.1', false],
  ['n', '<', '10', true],
  ['s', '>', '7', false],
  ['status', '!=', 'down', true],
  ['none', '!=', 'x', false],
  ['none', '==', 'null', false],
  ['list', '!=', 'bad', false],
  ['missing', '!=', 'x', false],
  ['`a-b`', '==', 'x', true],
  ['items[0].name', '==', 'db', true],
  ['items[name="db"].up', '==', 'true', true],
  ["items[name='mq'].up", '==', 'true', false],
  ['$count(items)', '==', '2', true],
  ['$count(items[up=false])', '==', '0', false],
  ['status = "ok"', '==', 'true', true],
  ['n > 7', '==', 'true', false],
])('the JSON query %s %s %s passes: %s', async (json_path, operator, expected_value, passes) => {
  const row = { type: 'json-query', json_path, json_path_operator: operator, expected_value };
  const { definition } = await planned(row);
  const problem = jsonProblem(RESPONSE, definition.json.map(parseJsonAssertion), selectJson);
  expect(problem === undefined).toBe(passes);
});

const member = (role: string, state = 'ok') => ({ role, state });
const queue = (state: string, length: number) => ({ state, jobs: Array(length).fill(1) });

// Uptime Kuma 2.5.3 is up for the first response, and down for the second.
test.each<[string, string, string, unknown, unknown]>([
  ['a', '!=', 'down', { a: 'ok' }, { a: {} }],
  ['a', '!=', 'down', { a: 'ok' }, { a: [] }],
  ['a', '!=', '0', { a: 1 }, { a: '0' }],
  ['a', '<', '5', { a: 1 }, { a: '' }],
  ['a', '<', '5', { a: 1 }, { a: null }],
  ['a', '<', '5', { a: 1 }, { a: [] }],
  ['a = 5', '==', 'true', { a: 5 }, { a: '4' }],
  ['a = true', '==', 'true', { a: true }, { a: 'false' }],
  [
    'a[role="leader"].state',
    '==',
    'ok',
    { a: [member('leader'), member('standby')] },
    { a: [member('leader'), member('leader')] },
  ],
  [
    'a[role="leader"].state',
    '!=',
    'down',
    { a: [member('leader')] },
    { a: [member('leader'), member('leader')] },
  ],
  [
    'a[role="leader"].state = "ok"',
    '==',
    'true',
    { a: [member('leader')] },
    { a: [member('leader'), member('leader')] },
  ],
  [
    '$count(a[state="down"])',
    '==',
    '0',
    { a: [member('x'), member('y')] },
    { a: member('x', 'down') },
  ],
  ['$count($[state="down"])', '==', '0', [member('x')], member('x', 'down')],
  ['$count(a[state="down"])', '==', '0', { a: [member('x')] }, { a: [member('x', 'down')] }],
  [
    '$count(a[state="dead"].jobs)',
    '<',
    '10',
    { a: [queue('dead', 2), queue('dead', 2)] },
    { a: [queue('dead', 6), queue('dead', 6)] },
  ],
  [
    '$count(a[state="idle"].jobs)',
    '==',
    '2',
    { a: [queue('idle', 2)] },
    { a: [queue('idle', 2), queue('idle', 2)] },
  ],
  [
    '$count(a[role="x"][state="down"])',
    '==',
    '0',
    { a: [member('x'), member('y', 'down')] },
    { a: [member('x', 'down')] },
  ],
  ['$count(a)', '>', '1', { a: [1, 2] }, { a: 'error' }],
])('the JSON query %s %s %s detects a failure: %j, %j', async (json_path, operator, ...rest) => {
  const [expected_value, ...responses] = rest;
  const row = { type: 'json-query', json_path, json_path_operator: operator, expected_value };
  const assertions = (await planned(row)).definition.json.map(parseJsonAssertion);
  const problems = responses.map((one) => jsonProblem(JSON.stringify(one), assertions, selectJson));
  expect(problems).toEqual([undefined, expect.any(String)]);
});

test('a monitor gets the names, tags and notifications of its groups', async () => {
  const source = await exported({
    monitor: [
      { name: 'Production', type: 'group', parent: 2 },
      { name: 'Shop, EU', type: 'group', parent: 1, active: 0 },
      { ...SHOP, parent: 2 },
      { ...SHOP, type: 'keyword', keyword: 'ok' },
    ],
    tag: [{ name: 'env' }],
    monitor_tag: [{ monitor_id: 1, tag_id: 1, value: 'prod' }],
    monitor_notification: [1, 2, 3].map((id) => ({ monitor_id: id, notification_id: id })),
    maintenance: [{ title: 'Sunday' }],
    status_page: [{ title: 'Public' }],
  });
  expect([...planExport(source.monitors, [])]).toMatchObject([
    {
      channelIds: [3, 1],
      line: { definition: { paused: false, tags: ['Shop EU', 'Production', 'env:prod'] } },
    },
    { line: { outcome: 'add', name: 'shop-4' } },
  ]);
  expect(source.notes.join()).toMatch(/Production.*Sunday.*Public/);
});

test('the JSON backup gives the same monitors as the database', async () => {
  const common = { ...SHOP, maxretries: 2, headers: '{"X-N":7}' };
  const database = await exported({
    monitor: [
      { ...common, retry_interval: 30, ignore_tls: 1, accepted_statuscodes_json: '["204"]' },
    ],
    tag: [{ name: 'env' }],
    monitor_tag: [{ monitor_id: 1, tag_id: 1, value: 'prod' }],
    monitor_notification: [{ monitor_id: 1, notification_id: 4 }],
  });
  const monitor = {
    ...common,
    id: 1,
    active: true,
    retryInterval: 30,
    ignoreTls: true,
    accepted_statuscodes: ['204'],
    tags: [{ name: 'env', value: 'prod' }],
    notificationIDList: { 4: true, 5: false },
  };
  const backup = readExport(JSON.stringify({ notificationList: [], monitorList: [monitor] }));
  expect([...planExport(backup.monitors, [])]).toEqual([...planExport(database.monitors, [])]);
});

test('one push URL cannot keep two monitors up', async () => {
  const job = { name: 'Job', type: 'push', push_token: 'Ab3dEf7hIj' };
  const source = await exported({ monitor: [job, { ...job, name: 'Copy' }] });
  expect([...planExport(source.monitors, [])].map(({ line }) => line.error)).toEqual([
    '',
    'it has the same URL as "Job"',
  ]);
});

const KEY = 'k'.repeat(30);
const HOOK = 'https://hooks.example/in';

test.each([
  [
    {
      type: 'smtp',
      smtpHost: 'm',
      smtpPort: 465,
      smtpSecure: true,
      smtpFrom: '"Kuma" <k@a.b>',
      smtpTo: 'x@a.b',
      smtpBCC: 'y@a.b',
    },
    { host: 'm', port: '465', security: 'tls', from: 'k@a.b', to: 'x@a.b, y@a.b' },
  ],
  [
    { type: 'slack', slackwebhookURL: 'https://hooks.slack.com/services/T/B/x' },
    { token: 'https://hooks.slack.com/services/T/B/x' },
  ],
  [{ type: 'teams', webhookUrl: `${HOOK}?a=1&sig=x` }, { webhook: `${HOOK}?a=1&sig=x` }],
  [
    {
      type: 'discord',
      discordWebhookUrl: 'https://discordapp.com/api/webhooks/1/x',
      discordChannelType: 'postToThread',
      threadId: '7',
    },
    { webhook: 'https://discord.com/api/webhooks/1/x', thread: '7' },
  ],
  [
    { type: 'telegram', telegramBotToken: '1:a', telegramChatID: -100 },
    { token: '1:a', chat: '-100' },
  ],
  [
    {
      type: 'ntfy',
      ntfyserverurl: HOOK,
      ntfytopic: 'ops',
      ntfyAuthenticationMethod: 'accessToken',
      ntfyaccesstoken: 'tk_1',
      ntfyusername: 'old',
    },
    { server: HOOK, topic: 'ops', password: 'tk_1' },
  ],
  [
    {
      type: 'PagerDuty',
      pagerdutyIntegrationKey: `${KEY}00`,
      pagerdutyIntegrationUrl: 'https://events.eu.pagerduty.com/v2/enqueue',
    },
    { key: `${KEY}00`, host: 'events.eu.pagerduty.com' },
  ],
  [{ type: 'webhook', webhookURL: HOOK, webhookContentType: 'json' }, { address: HOOK }],
  [
    { type: 'gotify', gotifyserverurl: HOOK, gotifyapplicationToken: 'A.b' },
    { server: HOOK, token: 'A.b' },
  ],
  [
    { type: 'matrix', homeserverUrl: HOOK, accessToken: 's', internalRoomId: '!a:b' },
    { server: HOOK, token: 's', room: '!a:b' },
  ],
  [
    { type: 'pushover', pushoveruserkey: KEY, pushoverapptoken: KEY, pushoverpriority: '1' },
    { user: KEY, token: KEY, priority: 'high' },
  ],
  [
    { type: 'apprise', appriseURL: 'tgram://1:a/-100' },
    { token: '1:a', chat: '-100' },
  ],
])('the notification %o becomes a channel', async (config, values) => {
  const { channels } = await exported({ notification: [notification('Ops', config)] });
  expect(channels[0].convert([]).values).toEqual(values);
});

test.each([
  [{ type: 'signal' }, /signal is not supported/],
  [{ type: 'constructor' }, /not supported/],
  [{ type: 'webhook', webhookURL: HOOK, webhookAdditionalHeaders: '{"A":"1"}' }, /headers/],
  [{ type: 'teams', webhookUrl: 'https://a.webhook.office.com/webhookb2/x' }, /Workflow/],
  [{ type: 'telegram', telegramServerUrl: HOOK }, /custom Telegram server/],
  [{ type: 'apprise', appriseURL: 'exec:///bin/true' }, /programs/],
])('the notification %o is left out', async (config, error) => {
  const { channels } = await exported({ notification: [notification('Ops', config)] });
  expect(() => channels[0].convert([])).toThrow(error);
});

const LOGIN = { basic_auth_user: 'probe', basic_auth_pass: 'hush' };
const fromBackup = (row: object, wrap = (json: string) => json) =>
  [
    ...planExport(
      readExport(wrap(JSON.stringify({ monitorList: [{ ...SHOP, ...row }] }))).monitors,
      [],
    ),
  ][0].line.definition;

test.each([
  [
    LOGIN,
    { user: 'probe', certificate_days: 21, method: 'GET', timeout: '48s', expect: '200-299' },
  ],
  [{ ...LOGIN, authMethod: null }, { user: '' }],
  [{ ...LOGIN, resendInterval: 0 }, { user: '' }],
  [{ ...LOGIN, basic_auth_user: '' }, { password: '' }],
  [{ expiryNotification: false }, { certificate_days: 0 }],
])('the missing columns of %o behave as in that version', (row, definition) => {
  expect(fromBackup(row)).toMatchObject(definition);
});

test('a database keeps the difference between a null and a missing column', async () => {
  const text = await importText(
    await kumaDatabase(1, { monitor: [{ ...SHOP, ...LOGIN }] }),
    'kuma.db',
  );
  expect(JSON.parse(text).uptimeKuma.monitor[0]).toHaveProperty('auth_method', null);
});

test('names keep whole characters and lose control characters', () => {
  const tags = [`${'x'.repeat(39)}🏠`, 'a\0b', 'c\ud83cd'].map((name) => ({ name }));
  expect(fromBackup({ name: `${'x'.repeat(189)}🏠`, tags })).toMatchObject({
    title: 'x'.repeat(189),
    tags: ['x'.repeat(39), 'a b', 'c\ufffdd'],
  });
});

test.each(['```json\r\n%\r\n```\r\n', '# Kuma\n\n%', '// Kuma\n%', '/* Kuma */\n%\n# end'])(
  'JSON is found in %j',
  (form) => {
    expect(fromBackup({}, (json) => form.replace('%', json))).toMatchObject({ title: 'Shop' });
  },
);

import { expect, test } from 'vitest';
import { overrideLine, parseOverride, validateOverrides } from '@/common/monitoring/check-override';
import { type HeartbeatMonitor, monitorDefinition } from '@/common/monitoring/monitor';
import { monitorText, parseMonitorFile, withPaused } from '@/common/monitoring/monitor-file';
import { monitorEdit, monitorTest } from '@/common/monitoring/monitor-input';
import { nextStatus } from '@/common/monitoring/monitor-lifecycle';
import {
  heartbeatResult,
  plainResult,
  quorumResult,
  withLostVotes,
} from '@/common/monitoring/monitor-state';
import { capabilityFor, probeOf } from '@/common/monitoring/probe-request';
import { validateText } from '@/common/packs/validate-text';

const PATH = 'monitors/targets/shop.yaml';

test.each([
  ['type: http\ntarget: shop.example', /target: expected a URL/],
  ['type: http\ntarget: https://me:secret@shop.example', /must not contain credentials/],
  ['type: http\ntarget: https://shop.example\nexpect: ok', /expect: expected status codes/],
  ['type: tcp\ntarget: db.example', /expected a host and port/],
  ['type: tcp\ntarget: db.example:5432\nmethod: GET', /a monitor has no method/],
  [
    'type: http\ntarget: https://a\nheaders: {Authorization: Bearer x}',
    /write the credential as a secret/,
  ],
  ['type: http\ntarget: https://a\nheaders: [Accept]', /expected "Name: value"/],
  ['type: http\ntarget: https://a\npassword: x', /reference to a secret/],
  ['type: http\ntarget: https://a\nmethod: head\ncontains: x', /no body/],
  ['type: http\ntarget: https://a\njson: a<b', /expected an assertion/],
  ['type: ping\ntarget: -f', /expected a host name/],
  ['type: ping\ntarget: gw\ninterval: 1s', /interval: expected a duration/],
  ['type: ping\ntarget: gw\nquorum: 2', /quorum: expected at most 1/],
  ['type: heartbeat', /either period or schedule/],
  ['type: heartbeat\nschedule: 61 * * * *', /expected a cron schedule/],
  ['type: heartbeat\nschedule: 0 0 30 2 *', /never runs/],
  ['type: heartbeat\nperiod: 1h\ntimezone: Mars', /unknown time zone "Mars"; expected a name/],
])('an invalid monitor is refused with the reason: %j', (text, error) => {
  expect(() => parseMonitorFile(PATH, text)).toThrow(error);
});

const AS_TYPED = [
  ['contains: 1.10', { contains: '1.10' }],
  ['contains: !ready yet', { contains: '!ready yet' }],
  ['contains: True', { contains: 'True' }],
  ['contains: [OK]', { contains: '[OK]' }],
  ['title: 007\ntags: [1e3, 0x1f]', { title: '007', tags: ['1e3', '0x1f'] }],
  ['headers:\n  X-Id: 12345678901234567890', { headers: ['X-Id: 12345678901234567890'] }],
  ['headers: [X-Version: 2.0]', { headers: ['X-Version: 2.0'] }],
  ['body: {"id":1.0,"tags":["a"]} # query', { body: '{"id":1.0,"tags":["a"]}' }],
  ['group: !web', { group: '!web' }],
  ['attempts: 3.0\ninterval: 30\nverify: False', { attempts: 3, interval: '30s', verify: false }],
] as const;

test.each(AS_TYPED)('text is read as it was typed: %j', (text, fields) => {
  expect(parseMonitorFile(PATH, `type: http\ntarget: https://a\n${text}`)).toMatchObject(fields);
});

test.each([
  ...AS_TYPED.map(([text]) => `type: http\ntarget: https://a\n${text}`),
  'type: ping\rtarget: gw\r',
  '\uFEFF---\r\n# gateway\r\n  type: ping\r\n  target: gw\r\n',
  '{"type": "ping", "target": "gw"}',
  'type: ping\npaused: "no" # for now\ntarget: gw\n',
])('pausing changes nothing else in %j', (text) => {
  const definition = parseMonitorFile(PATH, text);
  const paused = withPaused(text, true);
  expect(parseMonitorFile(PATH, paused)).toEqual({ ...definition, paused: true });
  expect(parseMonitorFile(PATH, withPaused(paused, false))).toEqual(definition);
  expect(paused.split('#').length).toBe(text.split('#').length);
});

test('a saved monitor reads back unchanged', () => {
  const definition = monitorDefinition.parse({
    type: 'http',
    title: 'a: "b" # c',
    target: 'https://shop.example/?a=1',
    expect: 200,
  });
  expect(parseMonitorFile(PATH, monitorText(definition))).toEqual(definition);
});

test.each([
  [['critical', 'critical', 'ok'], 'critical'],
  [['critical', 'ok', 'ok'], 'ok'],
  [['critical', 'unknown', 'ok'], 'unknown'],
  [['unknown', 'unknown', 'unknown'], 'unknown'],
  [['unknown', 'warning', 'ok'], 'warning'],
] as const)('with a quorum of two, %j is %s', (states, expected) => {
  const nodes = states.map((state, index) => ({
    state,
    node: `n${index}`,
    output: '',
    latencyMs: null,
  }));
  expect(quorumResult(nodes, 2).state).toBe(expected);
});

test('a cron heartbeat is due in its time zone, across a daylight saving change', () => {
  const monitor = monitorDefinition.parse({
    type: 'heartbeat',
    schedule: '30 3 * * *',
    timezone: 'Europe/Paris',
    grace: '10m',
  }) as HeartbeatMonitor;
  const last = { atMs: Date.parse('2026-03-28T02:31:00Z'), isFailure: false };
  const stateAt = (time: string) => heartbeatResult(monitor, last, 0, Date.parse(time)).state;
  expect(stateAt('2026-03-29T01:39:00Z')).toBe('ok');
  expect(stateAt('2026-03-29T01:41:00Z')).toBe('critical');
});

test('failures need consecutive attempts, and agents get time to reconnect', () => {
  const policy = { attempts: 2, intervalMs: 5_000, isPaused: false, awaitsNodes: true };
  const ok = nextStatus(undefined, plainResult('ok', ''), policy, 0);
  const soft = nextStatus(ok, plainResult('critical', ''), policy, 1);
  expect([soft.state, nextStatus(soft, plainResult('critical', ''), policy, 2).state]).toEqual([
    'ok',
    'critical',
  ]);
  const offline = nextStatus(ok, plainResult('unknown', ''), policy, 1);
  expect([
    offline.state,
    nextStatus(offline, plainResult('unknown', ''), policy, 100_000).state,
  ]).toEqual(['ok', 'unknown']);
});

test('an override reads back unchanged, and a malformed one is refused with its position', () => {
  const override = {
    check: 'disks',
    group: 'db',
    node: '',
    mount: '/mnt/my "disk"',
    enabled: false,
    values: { disk_warning: 90.5 },
  };
  expect(parseOverride(overrideLine(override))).toEqual(override);
  expect(() =>
    validateOverrides('linux/parameters.yaml', { check_overrides: ['disks disk_warning=high'] }),
  ).toThrow(/entry 1: disk_warning: expected a number/);
});

test.each([[[{ disks: 'disk_warning=90' }]], ['disks disk_warning=90']])(
  'overrides written as %j are refused instead of ignored',
  (list) => {
    expect(() =>
      validateOverrides('linux/parameters.yaml', { check_overrides: { default: list } }),
    ).toThrow('check_overrides: expected a list of entries');
  },
);

test.each([
  'headers: {Accept: text/html, X-Id: 7}',
  'headers:\n  - Accept: text/html\n  - X-Id: 7',
  'headers: ["Accept: text/html", "X-Id: 7"]',
  'headers: |\n  Accept: text/html\n\n  X-Id: 7\n',
])('headers can be written as %j', (text) => {
  expect(parseMonitorFile(PATH, `type: http\ntarget: https://a\n${text}`)).toMatchObject({
    headers: ['Accept: text/html', 'X-Id: 7'],
  });
});

test.each([
  { method: 'HEAD' },
  { headers: 'A: b' },
  { body: 'x' },
  { user: 'me' },
  { bearer: `\${T}` },
  { password: `\${P}` },
  { json: 'a' },
  { ca: '/ca.pem' },
  { slow: '1s' },
  { proxy: 'http://p' },
  { max_redirects: 1 },
])('%j is not sent to an agent that would ignore it', (option) => {
  const needs = (more: object) =>
    capabilityFor(probeOf(monitorDefinition.parse({ type: 'http', target: 'https://a', ...more })));
  expect([needs({}), needs(option)]).toEqual(['monitors', 'probe-definitions']);
});

function statusAfter(states: string[], attempts: number) {
  const policy = { attempts, intervalMs: 5_000, isPaused: false, awaitsNodes: true };
  return states.reduce(
    (status, state, index) => nextStatus(status, plainResult(state, ''), policy, index * 5_000),
    undefined,
  );
}

test.each([
  ['critical', 'pending'],
  ['critical critical', 'critical'],
  ['ok critical ok critical', 'ok'],
  ['warning warning critical', 'warning'],
  ['critical critical warning', 'warning'],
  ['critical critical unknown', 'critical'],
  ['unknown', 'unknown'],
  ['ok unknown critical', 'ok'],
  ['ok unknown unknown unknown critical ok', 'ok'],
  ['ok unknown warning', 'ok'],
  ['warning warning unknown critical', 'warning'],
  ['ok unknown critical critical', 'critical'],
  ['ok critical unknown critical', 'critical'],
])('with two attempts, "%s" gives %s', (states, state) => {
  expect(statusAfter(states.split(' '), 2).state).toBe(state);
});

test('a monitor flaps like a check, until it is stable or paused', () => {
  const bouncing = Array(4).fill(['critical', 'ok']).flat();
  const flaps = (...more: string[]) => statusAfter([...bouncing, ...more], 1).isFlapping;
  expect([flaps(), flaps(...Array(20).fill('ok')), flaps('pending')]).toEqual([true, false, false]);
});

test.each([
  ['a:critical b:ok | a:unknown b:ok', 1, 'unknown'],
  ['a:critical b:ok | a:unknown b:ok | a:unknown b:warning', 1, 'unknown'],
  ['a:critical b:ok | b:ok server:unknown', 1, 'unknown'],
  ['a:critical b:critical c:ok | a:unknown b:unknown c:ok', 2, 'unknown'],
  ['a:critical b:ok | none | b:ok server:unknown', 1, 'unknown'],
  ['a:critical b:ok | none | none | a:unknown b:ok', 1, 'unknown'],
  ['a:ok b:critical | a:unknown b:unknown | a:ok b:unknown', 1, 'unknown'],
  ['a:ok b:critical | a:unknown server:unknown | a:ok server:unknown', 1, 'unknown'],
  [
    'a:ok b:critical c:critical | a:unknown b:unknown c:unknown | a:ok b:unknown c:unknown',
    2,
    'unknown',
  ],
  ['a:critical b:ok c:ok | c:ok server:unknown server:unknown | a:ok c:ok server:unknown', 1, 'ok'],
  ['a:critical b:ok | none | a:ok server:unknown', 1, 'ok'],
  ['a:critical | none | b:ok', 1, 'ok'],
  ['a:critical b:ok | a:unknown b:ok | a:ok b:ok', 1, 'ok'],
  ['a:critical b:unknown | a:ok b:unknown', 1, 'ok'],
  ['a:ok b:ok | a:unknown b:ok', 1, 'ok'],
])('losing a probing node is not a recovery: %s', (rounds, quorum, state) => {
  const result = rounds.split(' | ').reduce(
    (before, round) => {
      const nodes = round
        .split(' ')
        .map((vote) => vote.split(':'))
        .map(([node, state]) => ({ node, state, output: '', latencyMs: null }));
      const measured = round === 'none' ? plainResult('unknown', '') : quorumResult(nodes, quorum);
      return withLostVotes(measured, before.nodes, quorum);
    },
    plainResult('pending', ''),
  );
  expect(result.state).toBe(state);
});

test.each([
  { target: `https://a/?key=\${KEY}` },
  { target: `https://a/bot\${TOKEN}/status` },
  { proxy: `http://p/\${KEY}` },
  { proxy: 'http://p', proxy_user: `\${USER}` },
  { user: `\${USER}` },
])('a reference that would be sent as plain text is refused: %j', (fields) => {
  const definition = { type: 'http', target: 'https://a', ...fields };
  expect(() => monitorEdit.parse({ name: 'a', definition })).toThrow(/secret/);
  expect(() => monitorTest.parse({ definition })).toThrow(/secret/);
  expect(() => validateText({ path: PATH, text: JSON.stringify(definition) }, 'global')).toThrow(
    /secret/,
  );
});

test('a deployed URL that looks like a reference keeps working', () => {
  expect(parseMonitorFile(PATH, `type: http\ntarget: https://a/\${B}`).type).toBe('http');
});

import { expect, test } from 'vitest';
import { compileCheck } from '@/agent/monitoring/checks/compiled-check';
import { channelTerms, routesOrDefault } from '@/common/alerting/alert-route';
import { language } from '@/tests/agent/monitoring/checks/check-file';
import { shippedPack } from '@/tests/support/pack-parameters';
import {
  checkOf,
  HOUR,
  MINUTE,
  nodeOf,
  SECOND,
  START_MS,
  settingsOf,
  silenceOf,
  Watchroom,
} from './fleet';

const settings = (edit = {}) => settingsOf({ routes: routesOrDefault([], ['mail']), ...edit });
const on = (check: string, severity, item?: string, node = 'h1') =>
  checkOf(node, check, severity, item === undefined ? {} : { item });
const missing = (unit: string, node?: string) => on('linux.services', 'critical', unit, node);
const failed = (unit: string) => on('linux.failed-units', 'warning', unit);
const down = (check: string) => on(check, 'critical');
const ok = (condition) => ({ ...condition, severity: 'ok' });
const ack = { by: 'ada', atMs: 0, comment: '', untilMs: null, isSticky: false };

/** Observes each condition and lets time pass. Returns the kind and alert of each message. */
function play(room: Watchroom, durationMs: number, ...conditions): string[] {
  for (const condition of conditions) {
    room.see(condition);
    room.pass(durationMs);
  }
  if (conditions.length === 0) room.pass(durationMs);
  return room.sent
    .splice(0)
    .map(({ message }) => `${message.kind} ${message.incidents.map(({ id }) => id)}`);
}

const FAULTS = [
  ['a killed service', missing('billing.service'), failed('billing.service')],
  ['a crash loop', on('linux.crash-loops', 'critical', 'q.service'), missing('q.service')],
  ['a killed Redis', down('redis.answers'), failed('redis-server.service')],
  ['a PostgreSQL cluster', down('postgresql.answers'), missing('postgresql@15-main.service')],
  ['PostgreSQL on Red Hat', down('postgresql.answers'), failed('postgresql-16.service')],
  [
    'a frozen backend',
    on('linux.frozen', 'critical', 'shop.service'),
    on('webserver.errors', 'critical', '/var/log/nginx/access.log'),
  ],
  ['a frozen Redis', down('redis.answers'), on('linux.frozen', 'critical', 'redis.service')],
  ['a stopped name server', missing('unbound.service'), on('linux.resolver', 'critical', 'DNS')],
  [
    'a stopped socket',
    down('docker.answers'),
    on('linux.enabled-units', 'warning', 'docker.socket'),
  ],
  ['a stopped engine', down('docker.answers'), missing('docker.service'), failed('docker.socket')],
  [
    'an engine and its container',
    down('docker.answers'),
    on('docker.containers', 'critical', 'db'),
  ],
  [
    'a container out of memory',
    { ...on('docker.containers', 'critical', 'db'), text: 'container db was OOM-killed' },
    on('linux.oom-kills', 'warning'),
  ],
] as const;

test.each(FAULTS)(
  '%s is one alert with one recovery, in any order and across restarts',
  (_, ...all) => {
    for (const ending of [all, all.toReversed()]) {
      const room = new Watchroom(settings());
      expect(play(room, 26 * SECOND, ...all)).toEqual(['problem 1']);
      room.restart(settings());
      expect(play(room, HOUR)).toEqual([]);
      expect(play(room, 26 * SECOND, ok(ending[0]))).toEqual([]);
      room.restart(settings());
      expect(play(room, 26 * SECOND, ...ending.slice(1).map(ok))).toEqual(['recovery 1']);
      expect(play(room, HOUR)).toEqual([]);
    }
  },
);

test.each([
  ['a higher severity', failed('a.service'), missing('a.service')],
  ['the engine of a container', on('docker.containers', 'critical', 'db'), down('docker.answers')],
  ['the service of an instance', missing('postgresql@14-old.service'), down('postgresql.answers')],
])('%s is sent as an update, and ends the acknowledgement', (_, first, second) => {
  const room = new Watchroom(settings());
  play(room, MINUTE, first);
  room.engine.acknowledge('1', ack, room.nowMs);
  expect(play(room, MINUTE, second)).toEqual(['update 1']);
});

test('a further symptom keeps the acknowledgement', () => {
  const room = new Watchroom(settings());
  play(room, MINUTE, missing('a.service'));
  room.engine.acknowledge('1', ack, room.nowMs);
  expect(play(room, 5 * HOUR, failed('a.service'))).toEqual([]);
});

test.each([
  ['another unit', missing('a.service'), failed('b.service'), MINUTE],
  ['another host', missing('a.service', 'h2'), failed('a.service'), MINUTE],
  ['a similar name', down('redis.answers'), failed('redis-exporter.service'), MINUTE],
  ['another instance', missing('worker@1.service'), failed('worker@2.service'), MINUTE],
  ['a much later failure', down('postgresql.answers'), failed('postgresql@14-b.service'), HOUR],
])('%s has its own alert', (_, first, second, gapMs) => {
  expect(play(new Watchroom(settings()), gapMs, first, second)).toEqual(['problem 1', 'problem 2']);
});

test('a symptom that outlasts the others is notified, and there is no recovery', () => {
  const room = new Watchroom(settings());
  const [engine, container] = [down('docker.answers'), on('docker.containers', 'critical', 'db')];
  play(room, 5 * MINUTE - SECOND, engine, container);
  expect(play(room, 4 * MINUTE, ok(engine))).toEqual(['update 1']);
  expect(play(room, MINUTE, ok(container))).toEqual(['recovery 1']);
});

test('an acknowledgement does not hide a symptom that outlasts the fault', () => {
  const room = new Watchroom(settings());
  const [engine, container] = [down('docker.answers'), on('docker.containers', 'critical', 'db')];
  play(room, MINUTE, engine);
  room.engine.acknowledge('1', { ...ack, atMs: room.nowMs, isSticky: true }, room.nowMs);
  expect(play(room, HOUR, container)).toEqual([]);
  expect(play(room, 4 * MINUTE, ok(engine))).toEqual(['update 1']);
});

test('a symptom reaches the channel that only its route has', () => {
  const terms = channelTerms.parse({});
  const [all] = routesOrDefault([], ['mail']);
  const [units] = routesOrDefault([], ['chat']);
  const routes = [{ ...units, matcher: { ...units.matcher, checks: ['linux.*'] } }, all];
  const room = new Watchroom(settings({ routes, channels: { mail: terms, chat: terms } }));
  expect(play(room, MINUTE, down('redis.answers'), failed('redis.service'))).toEqual([
    'problem 1',
    'problem 1',
  ]);
});

test('a rejected password is one alert that recovers, although some of its checks never applied', () => {
  const room = new Watchroom(settings());
  const lost = (check: string, neverWorked = false) =>
    checkOf('h1', check, 'unknown', { text: 'collector redis: incorrect password', neverWorked });
  const unused = [lost('redis.memory', true), lost('redis.replication', true)];
  const working = [lost('redis.answers'), on('system.collectors', 'warning', 'redis')];
  expect(play(room, 45 * SECOND, ...unused, ...working)).toEqual(['problem 1']);
  expect(new Set(room.engine.problems(room.nowMs).map((one) => one.incidentId))).toEqual(
    new Set(['1']),
  );
  const holds = room.engine.problems(room.nowMs).map(({ hold }) => hold?.by ?? 'none');
  expect(holds.sort()).toEqual(['collector', 'collector', 'collector', 'none']);
  room.engine.forget(
    unused.map(({ key }) => key),
    room.nowMs,
  );
  expect(play(room, 5 * SECOND, ...working.map(ok))).toEqual([]);
  const [{ subjects }] = room.saved().incidents;
  expect(subjects.map(({ isGone }) => isGone)).toEqual([false, false]);
  expect(play(room, HOUR)).toEqual(['recovery 1']);
});

test.each([
  ['a host', (node: string) => nodeOf(node, 'critical')],
  ['a check', (node: string) => on('site.port', 'critical', undefined, node)],
  ['an item', (node: string) => missing('worker@1.service', node)],
])(
  "the outage of %s does not reopen another host's alert, but a relapse reopens its own",
  (_, of) => {
    const room = new Watchroom(settings());
    expect(play(room, MINUTE, of('h3'), ok(of('h3')), of('h2'), ok(of('h2')), of('h2'))).toEqual([
      'problem 1',
      'recovery 1',
      'problem 2',
      'recovery 2',
      'problem 2',
    ]);
  },
);

test.each([
  ['a host', (node: string) => nodeOf(node, 'critical')],
  ['a check', (node: string) => on('site.port', 'critical', undefined, node)],
  ['an item', (node: string) => missing('worker@1.service', node)],
])("%s that was briefly in another host's alert gets its own for a later failure", (_, of) => {
  for (const [briefMs, isOver] of [
    [SECOND, true],
    [MINUTE, true],
    [MINUTE, false],
  ] as const) {
    const room = new Watchroom(settings());
    play(room, MINUTE, of('h5'));
    play(room, briefMs, of('h4'));
    play(room, 10 * MINUTE, ok(of('h4')));
    if (isOver) play(room, MINUTE, ok(of('h5')));
    expect(play(room, MINUTE, of('h4'))).toEqual(['problem 2']);
    room.restart(settings());
    expect(play(room, MINUTE, ok(of('h4')))).toEqual(['recovery 2']);
  }
});

test.each([
  ['both hosts', {}],
  ['the failing host', { nodeIds: ['h3'] }],
])('while %s are silenced, a partial recovery waits for the end of the silence', (_, matcher) => {
  const room = new Watchroom(settings());
  const [h2, h3] = ['h2', 'h3'].map((node) => missing('worker@1.service', node));
  expect(play(room, 5 * SECOND, h2, h3)).toEqual(['problem 1']);
  room.engine.configure(settings({ silences: [silenceOf({ matcher })] }), room.nowMs);
  expect(play(room, 50 * MINUTE, ok(h2))).toEqual([]);
  expect(play(room, 20 * MINUTE)).toEqual(['update 1']);
  expect(play(room, MINUTE, ok(h3))).toEqual(['recovery 1']);
});

test('a title follows the current value without a notification', () => {
  const room = new Watchroom(settings());
  const disk = (text: string) => ({ ...on('linux.disks', 'warning', '/'), text });
  expect(play(room, MINUTE, disk('/ is 91 % full'), disk('/ is 94 % full'))).toEqual(['problem 1']);
  expect(room.saved().incidents[0].title).toBe('h1: / is 94 % full');
});

test.each([
  [on('linux.frozen', 'warning', 'cron.service'), on('webserver.errors', 'warning', 'a.log')],
  [on('linux.frozen', 'critical', 'shop.service'), down('nginx.answers')],
  [missing('cron.service'), on('linux.resolver', 'critical', 'DNS')],
  [on('linux.reloads', 'warning', 'a.service'), failed('a.service')],
])('unrelated faults of one host stay separate alerts: %#', (first, second) => {
  expect(play(new Watchroom(settings()), MINUTE, first, second)).toEqual([
    'problem 1',
    'problem 2',
  ]);
});

test.each([
  ['dockerd is not running', 0],
  ['cannot connect to /run/docker.sock: socket not found', 0],
  ['/run/podman/podman.sock timed out', 0],
  ['no such container: web', 1],
])('a log alert that says "%s" after its engine failed sends %i more', (text, count) => {
  const room = new Watchroom(settings());
  expect(play(room, 26 * SECOND, down('docker.answers'))).toEqual(['problem 1']);
  const lost = { ...on('custom.errors', 'unknown'), text };
  const sent = [...play(room, MINUTE, lost), ...play(room, HOUR)];
  expect(sent).toHaveLength(count);
});

/** As a current agent reports it, with a text that has every phrase that older agents are read by. */
function reworded(condition, codes = {}) {
  const [pack, name] = condition.check.split('.');
  const file =
    pack === 'custom' ? undefined : shippedPack(pack).files.checks.find((one) => one.name === name);
  const traits = file === undefined ? {} : compileCheck(file, language).traits;
  const text = 'collector other: OOM-killed, timed out, dockerd is not running';
  return { ...condition, traits, text, ...codes };
}

const FROZEN = on('linux.frozen', 'critical', 'shop.service');
const CRASHED = on('docker.containers', 'critical', 'db');
const UNKNOWN = on('custom.errors', 'unknown');

test.each(FAULTS.slice(0, -1))('%s is one alert whatever the outputs say', (_, ...all) => {
  const conditions = all.map((one) => reworded(one));
  expect(play(new Watchroom(settings()), 26 * SECOND, ...conditions)).toEqual(['problem 1']);
});

test.each([
  [
    { reasonCode: 'timeout' },
    (codes) => [reworded(FROZEN), reworded(down('nginx.answers'), codes)],
  ],
  [
    { reasonCode: 'oom' },
    (codes) => [reworded(CRASHED, codes), reworded(on('linux.oom-kills', 'warning'))],
  ],
  [
    { reasonCode: 'engine-down' },
    (codes) => [reworded(down('docker.answers')), reworded(UNKNOWN, codes)],
  ],
  [
    { failedCollector: 'redis' },
    (codes) => [reworded(on('system.collectors', 'warning', 'redis')), reworded(UNKNOWN, codes)],
  ],
])('%j groups two problems, and their outputs do not', (codes, pairOf) => {
  const alertsOf = (pair) => {
    const room = new Watchroom(settings());
    return [...play(room, 26 * SECOND, ...pair), ...play(room, HOUR)];
  };
  expect(alertsOf(pairOf(codes))).toEqual(['problem 1']);
  expect(alertsOf(pairOf({}))).toEqual(['problem 1', 'problem 2']);
});

test('results that a starved agent loses wait for its own warning, but not for ever', () => {
  const lost = reworded(UNKNOWN, { failedCollector: 'cpu-starvation' });
  const warning = reworded(on('system.collectors', 'warning', 'cpu-starvation'));
  const room = new Watchroom(settings());
  expect(play(room, 6 * MINUTE, lost)).toEqual([]);
  expect(play(room, HOUR, warning)).toEqual(['problem 1']);
  expect(play(new Watchroom(settings()), 8 * MINUTE, lost)).toEqual(['problem 1']);
});

const reboot = (node = 'h1') => ({
  ...on('linux.reboot-required', 'warning', undefined, node),
  text: 'reboot required',
});
const restart = (unit: string, node?: string) =>
  on('linux.restart-required', 'warning', unit, node);

test('services that need a restart join the open reboot alert of their node, however old it is', () => {
  const room = new Watchroom(settings());
  expect(play(room, 2 * HOUR, reboot())).toEqual(['problem 1']);
  const restarts = [restart('cron.service'), restart('ssh.service')];
  expect(play(room, 10 * MINUTE, ...restarts)).toEqual([]);
  expect(play(room, 10 * MINUTE, ok(restarts[0]))).toEqual([]);
  expect(play(room, MINUTE, restart('cron.service', 'h2'))).toEqual(['problem 2']);
  expect(play(room, MINUTE, ok(reboot()), ok(restarts[1]))).toEqual(['recovery 1']);
});

test('a restart is notified if it outlasts the reboot alert, or if that alert is silenced', () => {
  const room = new Watchroom(settings());
  play(room, HOUR, reboot(), restart('cron.service'));
  room.see(ok(reboot()));
  room.pass(10 * MINUTE);
  expect(room.take().at(-1)).toContain('cron.service');

  const silences = [silenceOf({ matcher: { checks: ['linux.reboot-required'] } })];
  const silenced = new Watchroom(settings({ silences }));
  expect(play(silenced, 10 * MINUTE, reboot(), restart('cron.service'))).toEqual(['problem 1']);
});

test("a message about one node's recovery says so in its title, after what remains", () => {
  const room = new Watchroom(settings());
  play(room, 10 * SECOND, reboot('h4'), reboot('h5'));
  play(room, 10 * MINUTE);
  room.see({ ...ok(reboot('h4')), text: 'no reboot flag' });
  room.pass(10 * MINUTE);
  expect(room.take()).toEqual([
    'mail update: Still open on h5: reboot required; resolved on h4: no reboot flag',
  ]);
});

test("many items of one check are titled by the check's summary", () => {
  const room = new Watchroom(settings());
  const summary = 'Restart required after updates';
  room.see(...[...'abcdefghij'].map((name) => ({ ...restart(`${name}.service`), summary })));
  room.pass(MINUTE);
  expect(room.take()).toEqual([
    `mail problem: ${summary}: warning on h1 for a.service, b.service and 8 more (linux.restart-required)`,
  ]);
});

test.each([
  ['webserver', 'traffic', down('reachability.nginx')],
  ['webserver', 'success-ratio', down('reachability.apache')],
  ['linux', 'error-output', down('postgresql.answers')],
  ['redis', 'backlog', missing('worker.service')],
])('%s.%s joins the alert of its cause a quarter of an hour later', (pack, name, cause) => {
  const file = shippedPack(pack).files.checks.find((each) => each.name === name);
  const { id, traits } = compileCheck(file, language);
  const symptom = { ...on(id, 'warning', 'item'), traits };
  const room = new Watchroom(settings());
  expect(play(room, 15 * MINUTE, cause, symptom)).toEqual(['problem 1']);
  expect(play(room, 8 * MINUTE, ok(cause))).toEqual([]);
  expect(play(room, HOUR, ok(symptom))).toEqual(['recovery 1']);

  // One that outlasts its cause is a problem of its own.
  expect(play(room, 15 * MINUTE, cause, symptom)).toEqual(['problem 2']);
  expect(play(room, 11 * MINUTE, ok(cause))).toEqual(['update 2']);
});

test('an acknowledgement does not hide a late symptom that outlasts its cause', () => {
  const cause = down('postgresql.answers');
  const traits = { isDelayed: true, explainedBy: [{ check: 'postgresql.answers' }] };
  const room = new Watchroom(settings());
  play(room, 12 * MINUTE, cause, { ...on('linux.error-output', 'warning', 'shop'), traits });
  room.engine.acknowledge('1', { ...ack, atMs: room.nowMs }, room.nowMs);
  room.pass(MINUTE);
  expect(play(room, 11 * MINUTE, ok(cause))).toEqual(['update 1']);
});

test('a problem that another sender has reported waits only on its channels, and only until then', () => {
  const full = on('linux.disks', 'critical', '/data');
  const routes = routesOrDefault([], ['mail', 'chat']);
  const channels = { mail: channelTerms.parse({}), chat: channelTerms.parse({}) };
  const covered = { key: full.key, channelIds: ['mail'], untilMs: START_MS + HOUR };
  const room = new Watchroom(settings({ routes, channels, covered }));
  room.see(full);
  room.pass(MINUTE);
  expect(room.take()).toEqual([expect.stringMatching(/^chat problem/)]);
  room.see(on('linux.disks', 'critical', '/var'));
  room.pass(30 * MINUTE);
  expect(room.take().sort()).toEqual([
    expect.stringMatching(/^chat problem: \/var/),
    expect.stringMatching(/^mail problem: \/var/),
  ]);
  room.pass(HOUR);
  expect(room.take()).toEqual([expect.stringMatching(/^mail problem: \/data/)]);
});

function errorsOf(...units: string[]) {
  const file = shippedPack('linux').files.checks.find(({ name }) => name === 'error-output');
  const { id, traits } = compileCheck(file, language);
  return units.map((unit) => ({ ...on(id, 'warning', unit), traits }));
}

test.each([0, 2 * MINUTE])('two services that log errors %i ms apart are one alert', (gapMs) => {
  const [app, database] = errorsOf('app', 'mariadb');
  const room = new Watchroom(settings());
  expect([...play(room, gapMs, app, database), ...play(room, HOUR)]).toEqual(['problem 1']);
  expect([...play(room, gapMs, ok(app), ok(database)), ...play(room, HOUR)]).toEqual([
    'recovery 1',
  ]);
});

test('errors that outlast those of the notified service are notified', () => {
  const [app, billing] = errorsOf('app', 'billing');
  const room = new Watchroom(settings());
  play(room, 2 * MINUTE, app, billing);
  room.see(ok(app));
  room.pass(16 * MINUTE);
  expect(room.take()).toEqual([expect.stringMatching(/^mail update: billing/)]);
});

test('an item that is discarded hours after it failed stays one alert', () => {
  const file = shippedPack('mysql').files.checks.find(({ name }) => name === 'replication-sources');
  const { id, traits } = compileCheck(file, language);
  const lost = { ...on(id, 'warning', 'default'), traits, isMissing: true };
  const room = new Watchroom(settings());
  const failing = on('mysql.replication', 'critical', 'default');
  expect(play(room, HOUR, failing, lost)).toEqual(['problem 1']);
});

test('a departure from the past that began before the other problem is notified too', () => {
  const traits = { isDelayed: true, explainedBy: [{ check: 'apache.answers' }] };
  const errors = { ...on('linux.error-output', 'warning', 'visitors.service'), traits };
  const room = new Watchroom(settings());
  expect(play(room, MINUTE, down('apache.answers'), errors)).toEqual(['problem 1', 'update 1']);
});

const departed = (check: string, ...causes: string[]) => ({
  ...on(check, 'warning', 'item'),
  traits: { isDelayed: true, explainedBy: causes.map((cause) => ({ check: cause })) },
});

test('a departure that is confirmed just after its cause has recovered is no news', () => {
  const [cause, traffic] = [down('nginx.answers'), departed('webserver.traffic', 'nginx.answers')];
  const room = new Watchroom(settings());
  expect(play(room, 13 * MINUTE, cause)).toEqual(['problem 1']);
  expect(play(room, MINUTE, ok(cause))).toEqual(['recovery 1']);
  expect(play(room, 6 * MINUTE, traffic, ok(traffic))).toEqual([]);

  // One that lasts is notified.
  play(room, HOUR);
  expect(play(room, MINUTE, cause, ok(cause))).toEqual(['problem 2', 'recovery 2']);
  expect(play(room, 11 * MINUTE, traffic)).toEqual(['problem 2']);
});

test('a departure with two possible causes does not merge their alerts', () => {
  const errors = departed('linux.error-output', 'postgresql.answers', 'redis.backlog');
  const room = new Watchroom(settings());
  const faults = [down('postgresql.answers'), errors, departed('redis.backlog')];
  expect(play(room, 6 * MINUTE, ...faults)).toEqual(['problem 1', 'problem 2']);
});

test('a departure that is only recorded does not delay the recovery', () => {
  const cause = down('nginx.answers');
  const silences = [
    silenceOf({ matcher: { checks: ['webserver.traffic'] }, durationMs: 9 * HOUR }),
  ];
  const room = new Watchroom(settings({ silences }));
  play(room, 14 * MINUTE, cause, departed('webserver.traffic', 'nginx.answers'));
  expect(play(room, MINUTE, ok(cause))).toEqual(['recovery 1']);
});

test('a departure is notified after two hours, even if its supposed cause stays open', () => {
  const errors = departed('linux.error-output', 'linux.failed-units');
  const room = new Watchroom(settings());
  expect(play(room, 10 * MINUTE, failed('backup.service'), errors)).toEqual(['problem 1']);
  expect(play(room, 100 * MINUTE)).toEqual([]);
  expect(play(room, 15 * MINUTE)).toEqual(['update 1']);
});

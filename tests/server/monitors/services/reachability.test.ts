import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findRecordedAlerts } from '@/server/alerting/incidents/recorded-alert-queries';
import { endSilences, findSilence } from '@/server/alerting/silences/silence-store';
import { admin } from '../../../support/test-server';
import { AlertRig } from '../../alerting/alert-rig';
import { startFleet } from './reachability-rig';

let rig: AlertRig;
beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose]());

const always = (response: string, latencyMs?: number) => () => ({ response, latencyMs });
const only = (names: string[], response: string) => (from: string) => ({
  response: names.includes(from) ? response : 'ok',
});
const lastText = () => rig.receiver.messages.at(-1)?.incidents[0]?.changes[0]?.text;
const lastSeverity = () => rig.receiver.messages.at(-1)?.incidents[0]?.changes[0]?.to;

async function learned(names?: string[]) {
  const fleet = await startFleet(rig, names);
  expect(await fleet.learn()).toEqual([]);
  return fleet;
}

test('a closed firewall is notified within 90 s, and the member’s own node locates it', async () => {
  await using fleet = await learned();
  fleet.respond = only(['app', 'db'], 'none');
  expect(await fleet.pass(85_000)).toEqual([
    'problem: web: nginx is unreachable on port 80: no response within 8 s',
  ]);
  expect(lastSeverity()).toBe('critical');
  expect(lastText()).toContain(
    'seen from app and db. It responds as usual from web itself, so check the firewall',
  );
  expect(rig.receiver.messages[0]?.incidents[0]?.changes[0]?.url).toBe(
    'https://ops.example.org/cluster/services/nginx',
  );

  // An outage is never learned, and survives a restart of the server.
  await fleet.restart();
  expect(await fleet.pass(1_200_000, 30_000)).toEqual([]);
  fleet.respond = always('ok');
  expect(await fleet.pass(90_000)).toEqual([
    'recovery: Resolved on web: nginx responds as usual again, from app and db',
  ]);
});

test.each([
  ['denied', 3, 'critical', 'responds on port 80 with HTTP 403 instead of HTTP 200'],
  ['error', 3, 'critical', 'responds on port 80 with HTTP 502 instead of HTTP 200'],
  ['unsafe', 3, 'critical', 'responds on port 80 with a response that is not HTTP'],
  ['redirect', 3, 'warning', 'responds on port 80 with HTTP 301 instead of HTTP 200'],
  ['ok', 4_200, 'warning', 'needs over 4 s to respond on port 80, usually 3 ms'],
])('a change to %s in %i ms is one %s alert', async (response, latencyMs, severity, text) => {
  await using fleet = await learned();
  fleet.respond = always(response, latencyMs);
  expect(await fleet.pass(90_000)).toEqual([
    expect.stringContaining(`problem: web: nginx ${text}`),
  ]);
  expect(lastSeverity()).toBe(severity);
  expect(await fleet.pass(330_000, 30_000)).toEqual([]);
  fleet.respond = always('ok');
  expect(await fleet.pass(90_000)).toEqual([expect.stringMatching(/^recovery/)]);
});

test('members share an alert only if they fail in the same way', async () => {
  await using fleet = await startFleet(rig);
  await fleet.role({}, 'app');
  await fleet.role({}, 'db');
  await fleet.learn();
  fleet.respond = (from, { address }) => {
    const isDb = address === '10.0.0.3' || (from === 'db' && address === '127.0.0.1');
    return { response: isDb ? 'denied' : 'error' };
  };
  await fleet.pass(150_000);
  const alerts = await rig.database.prisma.alertIncident.findMany({ orderBy: { title: 'asc' } });
  expect(alerts.map(({ title }) => title)).toEqual([
    'app and web: nginx responds on port 80 with HTTP 502 instead of HTTP 200',
    'db: nginx responds on port 80 with HTTP 403 instead of HTTP 200',
  ]);
});

test('a clock that is set back delays no request', async () => {
  await using fleet = await learned();
  rig.clock.jumpWall(-86_400_000);
  await fleet.pass(30_000);
  fleet.respond = always('denied');
  expect(await fleet.pass(90_000)).toEqual([expect.stringContaining('HTTP 403')]);
});

test('after a relapse, the recovery waits ten minutes and says so', async () => {
  await using fleet = await learned();
  for (const response of ['error', 'ok', 'error']) {
    fleet.respond = always(response);
    expect(await fleet.pass(90_000)).toHaveLength(1);
  }
  fleet.respond = always('ok');
  expect(await fleet.pass(480_000, 30_000)).toEqual([]);
  const [{ problem }] = await fleet.service.list('nginx');
  expect(problem.text).toContain('It responds as usual again');
  expect(await fleet.pass(270_000, 30_000)).toEqual([expect.stringMatching(/^recovery/)]);
});

test('a single node probes itself', async () => {
  await using fleet = await learned(['web']);
  expect(new Set(fleet.sent.map(({ address }) => address))).toEqual(new Set(['127.0.0.1']));
  fleet.respond = always('denied');
  expect(await fleet.pass(85_000)).toHaveLength(1);
  expect(lastText()).toContain('HTTP 403 instead of HTTP 200. This was seen from web itself');
});

test('clients are preferred, and the failure of one is critical', async () => {
  await using fleet = await learned(['web', 'a', 'b', 'c', 'd', 'e']);
  const idle = ['a', 'b', 'c', 'd', 'e'].find((id) => !fleet.sent.some(({ from }) => from === id));
  await fleet.uses(idle);
  await fleet.learn();
  fleet.respond = only([idle], 'error');
  expect(await fleet.pass(85_000)).toEqual([expect.stringContaining(`(from ${idle})`)]);
  expect(lastSeverity()).toBe('critical');
  expect(lastText()).toContain('so check its access rules');

  // Losing the only node that sees the failure is no recovery.
  rig.offline.add(idle);
  expect(await fleet.pass(600_000, 30_000)).toEqual([`problem: ${idle} is down`]);
});

test('clients that refuse to probe are replaced', async () => {
  await using fleet = await startFleet(rig, ['web', 'a', 'b', 'c']);
  await fleet.uses('a');
  await fleet.uses('b');
  fleet.respond = only(['a', 'b'], 'refused');
  expect(await fleet.pass(480_000, 30_000)).toEqual([]);
  fleet.respond = (from) => ({ response: { web: 'ok', c: 'none' }[from] ?? 'refused' });
  expect(await fleet.pass(85_000)).toHaveLength(1);
  expect(lastText()).toContain('seen from c.');
});

test('a firewall that admits only the clients is no fault, and is then probed rarely', async () => {
  await using fleet = await startFleet(rig);
  await fleet.uses('app');
  await fleet.learn();
  fleet.respond = only(['db'], 'none');
  expect(await fleet.pass(3_600_000, 30_000)).toEqual([]);
  const sinceMs = rig.clock.wallMs() - 1_200_000;
  expect(
    fleet.sent.filter(({ from, atMs }) => from === 'db' && atMs > sinceMs).length,
  ).toBeLessThan(2);
});

test('a restart, a failure from the start and an improvement are quiet', async () => {
  await using fleet = await startFleet(rig);
  fleet.respond = always('denied');
  expect(await fleet.learn()).toEqual([]);
  fleet.respond = always('ok');
  expect(await fleet.pass(720_000, 30_000)).toEqual([]);
  for (const offsetMs of [0, 10_000, 10_000]) {
    await fleet.pass(offsetMs);
    fleet.respond = always('none');
    expect(await fleet.pass(20_000)).toEqual([]);
    fleet.respond = always('ok');
    expect(await fleet.pass(40_000)).toEqual([]);
  }
  // The improvement has become usual.
  fleet.respond = always('denied');
  expect(await fleet.pass(85_000)).toHaveLength(1);
});

test('a node that is down, or a service that its own check reports, is one alert', async () => {
  await using fleet = await learned();
  rig.offline.add('web');
  fleet.respond = always('none');
  expect(await fleet.pass(300_000, 10_000)).toEqual(['problem: web is down']);
  rig.offline.clear();
  fleet.respond = always('ok');
  expect(await fleet.pass(200_000, 10_000)).toEqual(['recovery: web is up again']);

  // The probes notice it first, and the check joins their alert.
  fleet.respond = always('none');
  expect(await fleet.pass(85_000)).toHaveLength(1);
  await rig.check('web', 'nginx.answers', 'critical', 'nginx is not running');
  await fleet.pass(10_000);
  expect(await rig.database.prisma.alertIncident.count({ where: { closedAt: null } })).toBe(1);
});

test('a check explains only the failures that it declares', async () => {
  await using fleet = await learned();
  await rig.database.query(
    `INSERT INTO "NodeDocument" ("nodeId", kind, key, json, at, epoch, sequence)
     VALUES ('web', 'check', 'webserver.errors', '{"traits": {"explainsProbes": ["http-error"]}}', now(), 'run', 1)`,
  );
  fleet.respond = always('error');
  await rig.check('web', 'webserver.errors', 'critical', 'nginx returned 5xx');
  expect(await fleet.pass(180_000)).toEqual([expect.stringContaining('returned 5xx')]);
  fleet.respond = only(['app', 'db'], 'none');
  expect(await fleet.pass(180_000)).toEqual([expect.stringContaining('is unreachable')]);
});

test.each(['reachability.nginx', 'nginx.answers'])(
  'the error output of a client joins %s, but not that of another node',
  async (cause) => {
    await using fleet = await startFleet(rig);
    await fleet.uses('app');
    await fleet.learn();
    const define = (nodeId: string, key: string, traits: object) =>
      rig.database.query(
        `INSERT INTO "NodeDocument" ("nodeId", kind, key, json, at, epoch, sequence)
         VALUES ($1, 'check', $2, $3::text::jsonb, now(), 'run', 1)`,
        [nodeId, key, JSON.stringify({ traits })],
      );
    await define('web', 'nginx.answers', { service: 'nginx' });
    for (const id of ['app', 'db'])
      await define(id, 'linux.error-output', { isDelayed: true, explainedBy: [{ check: cause }] });
    if (cause === 'nginx.answers') await rig.check('web', cause, 'critical');
    else fleet.respond = only(['app'], 'error');
    expect(await fleet.pass(720_000, 10_000)).toHaveLength(1);
    await fleet.restart();
    await rig.check('app', 'linux.error-output', 'warning', 'shop logs errors');
    expect(await fleet.pass(60_000)).toEqual([]);
    await rig.check('db', 'linux.error-output', 'warning', 'cron logs errors');
    expect(await fleet.pass(60_000)).toEqual([expect.stringMatching(/^problem: db: cron/)]);
  },
);

test('a member that its own node reports as failing is not probed', async () => {
  await using fleet = await learned();
  fleet.respond = always('none');
  await fleet.pass(10_000);
  await fleet.role({ health: 'failing' });
  expect(await fleet.pass(60_000)).toEqual([]);
  fleet.sent.length = 0;
  expect(await fleet.pass(300_000, 30_000)).toEqual([]);
  expect(fleet.sent).toEqual([]);
});

test('a port that moves is followed, and one that is left on loopback is reported', async () => {
  await using fleet = await learned();
  const listen = (address: string, port: number) =>
    fleet.role({ probes: [{ request: 'http', endpoints: [{ address, port }] }] });
  fleet.respond = (_, { port }) => ({ response: port === 8080 ? 'ok' : 'none' });
  await listen('0.0.0.0', 8080);
  expect(await fleet.pass(120_000)).toEqual([]);
  await listen('127.0.0.1', 8080);
  expect(await fleet.pass(120_000)).toEqual([expect.stringContaining('no longer listens')]);
});

test('a closed port stays a problem while a fallback port responds', async () => {
  await using fleet = await learned();
  const listen = (port: number) => {
    const endpoints = [{ address: '0.0.0.0', port }];
    fleet.respond = (_, probe) => ({ response: probe.port === port ? 'ok' : 'none' });
    return fleet.role({ probes: [{ request: 'http', endpoints, isFallback: port !== 80 }] });
  };
  await listen(8080);
  expect(await fleet.pass(120_000)).toEqual(['problem: web: nginx no longer listens on port 80']);
  expect(await fleet.pass(1_200_000, 30_000)).toEqual([]);
  await listen(80);
  expect(await fleet.pass(120_000)).toEqual([expect.stringMatching(/^recovery/)]);
});

test('Forget and an uninstalled service close the alert without a recovery', async () => {
  await using fleet = await learned();
  fleet.respond = always('redirect');
  await fleet.pass(90_000);
  await fleet.service.forget('nginx', 'web', admin);
  expect(fleet.audited).toMatchObject([{ action: 'service.forget', target: 'node:web' }]);
  expect(await fleet.pass(30_000)).toEqual([
    expect.stringMatching(/^closed: .*no longer monitored/),
  ]);
  expect(await fleet.pass(420_000, 30_000)).toEqual([]);
  const [{ probes }] = await fleet.service.list('nginx');
  expect(probes.map(({ state, output }) => `${state} ${output}`)).toEqual(
    Array(3).fill('ok HTTP 301'),
  );

  fleet.respond = always('error');
  expect(await fleet.pass(90_000)).toHaveLength(1);
  await rig.database.prisma.nodeDocument.deleteMany();
  expect(await fleet.pass(420_000, 30_000)).toEqual([expect.stringMatching(/^closed/)]);
});

test('no node gets five denied requests in ten minutes, at which fail2ban bans it', async () => {
  await using fleet = await startFleet(rig);
  const endpoints = (port: number) => [{ address: '0.0.0.0', port }];
  await fleet.role({
    probes: [
      { request: 'http', endpoints: endpoints(80) },
      { request: 'https', endpoints: endpoints(443) },
    ],
  });
  await fleet.learn();
  const denied: number[] = [];
  fleet.respond = (from, { request }) => {
    const isDenied = Math.floor(rig.clock.wallMs() / 70_000) % 3 > 0;
    if (isDenied && from === 'app' && request !== 'tcp') denied.push(rig.clock.wallMs());
    return { response: isDenied ? 'denied' : 'ok' };
  };
  const messages = await fleet.pass(2_400_000, 10_000);
  expect(denied.length).toBeGreaterThan(4);
  for (const [at, atMs] of denied.slice(4).entries())
    expect(atMs - denied[at]).toBeGreaterThanOrEqual(600_000);
  expect(messages.length).toBeLessThan(5);
});

test('a request that its node withholds is neither learned nor a recovery', async () => {
  await using fleet = await learned();
  fleet.respond = only(['app', 'db'], 'denied');
  expect(await fleet.pass(90_000)).toHaveLength(1);
  fleet.respond = only(['app', 'db'], 'withheld');
  expect(await fleet.pass(900_000, 30_000)).toEqual([]);
  await fleet.service.forget('nginx', 'web', admin);
  await fleet.pass(480_000, 30_000);
  const [{ probes }] = await fleet.service.list('nginx');
  expect(probes.map(({ state }) => state)).toEqual(['ok', 'learning', 'learning']);
});

test('a port that speaks another protocol gets one request, also after a restart', async () => {
  await using fleet = await startFleet(rig);
  fleet.respond = always('unsafe');
  await fleet.learn();
  await fleet.restart();
  await fleet.learn();
  expect(fleet.sent.map(({ from }) => from).sort()).toEqual(['app', 'db', 'web']);
});

test('a private address is not contacted from another network', async () => {
  await using fleet = await startFleet(rig);
  await rig.database.prisma.node.update({ where: { id: 'db' }, data: { lastAddress: '8.8.4.4' } });
  await fleet.learn();
  expect(new Set(fleet.sent.map(({ from }) => from))).toEqual(new Set(['web', 'app']));
});

test('the probes grow with the number of members, and are spread over the nodes', async () => {
  const names = ['web', ...Array.from({ length: 59 }, (_, at) => `n${at}`)];
  await using fleet = await startFleet(rig, names);
  for (const id of names) {
    await fleet.role({}, id);
    await fleet.uses(id);
  }
  await fleet.learn();
  await fleet.pass(30_000);
  fleet.sent.length = 0;
  await fleet.pass(30_000);
  expect(fleet.sent).toHaveLength(3 * names.length);
  const counts = names.map((id) => fleet.sent.filter(({ from }) => from === id).length);
  expect(Math.max(...counts)).toBeLessThanOrEqual(4);
});

test('after an upgrade, an alert is only recorded until its notifications are enabled', async () => {
  const { database, clock } = rig;
  const migration = readFileSync('prisma/migrations/0133_record_only/migration.sql', 'utf8');
  const upgrade = () =>
    database.query(migration.replaceAll('now()', `to_timestamp(${clock.wallMs() / 1_000})`));
  await rig.reset();
  await upgrade();
  expect(await findRecordedAlerts(database)).toBeNull();

  await using fleet = await learned();
  await upgrade();
  expect(await findRecordedAlerts(database)).toMatchObject({ total: 0 });
  await rig.pass(400 * 86_400_000);
  await fleet.pass(60_000);
  fleet.respond = always('error');
  expect(await fleet.pass(120_000)).toEqual([]);
  const recorded = await findRecordedAlerts(database);
  expect(recorded).toMatchObject({
    total: 1,
    rows: [{ title: expect.stringContaining('HTTP 502') }],
  });

  await endSilences(database, [recorded.silenceId], clock.wallMs());
  expect(await fleet.pass(20_000)).toEqual([expect.stringContaining('problem: web: nginx')]);
  expect(await findRecordedAlerts(database)).toBeNull();
});

test("an upgrade does not silence a user's own check that has one of the new IDs", async () => {
  const { database } = rig;
  await rig.reset();
  await rig.addNodes('old', 'new');
  await database.prisma.node.update({
    where: { id: 'new' },
    data: { capabilities: ['service-probes'] },
  });
  await rig.check('old', 'redis.backlog', 'ok');
  await rig.check('old', 'reachability.nginx', 'ok');
  await rig.check('new', 'linux.listeners', 'ok');
  await database.query(readFileSync('prisma/migrations/0133_record_only/migration.sql', 'utf8'));
  const { checks } = (await findSilence(database, 'upgrade-0-5-0')).matcher;
  expect(checks).toEqual(expect.arrayContaining(['linux.listeners', 'reachability.redis']));
  expect(checks).not.toContain('redis.backlog');
  expect(checks).not.toContain('reachability.nginx');
});

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import rabbitmq from '@/packs/rabbitmq/collectors/rabbitmq';
import { surroundings } from '../../agent/monitoring/checks/check-file';
import { packParameters, shippedPack } from '../../support/pack-parameters';
import { packVerdicts } from '../../support/pack-verdicts';
import { collectWith, hostWith } from '../../support/recorded-host';

const recorded = (name: string) =>
  readFileSync(`tests/fixtures/services/rabbitmq-3.10-${name}.json`, 'utf8');
const host = hostWith({
  '/proc/7/comm': 'beam.smp\n',
  '/proc/7/cmdline': 'beam.smp\0-s\0rabbit\0',
});

/** Collects from a management plugin with these responses. */
async function told(listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  try {
    const parameters = packParameters('rabbitmq', { port, password: 'se:cret' });
    return await collectWith(parameters, rabbitmq, host, host.later(30_000));
  } finally {
    server.close();
  }
}

/** The recorded responses, with text replacements. */
function answers(change: (text: string) => string = (text) => text): RequestListener {
  return ({ url = '' }, response) => {
    const name = /^\/api\/(overview|node|queue)/.exec(url)?.[1] ?? '';
    if (url.startsWith('/api/nodes?'))
      response.end(change('[{"name": "rabbit@mq2", "running": true}]'));
    else response.end(change(recorded(name === 'queue' ? 'queues' : name)));
  };
}

function verdicts(outcome: unknown) {
  const json = JSON.parse(JSON.stringify({ rabbitmq: Object(outcome).data }));
  return packVerdicts(
    shippedPack('rabbitmq'),
    surroundings(() => json),
  );
}

test('reports queues, messages, memory and cluster from three responses, and checks are OK', async () => {
  const asked: string[] = [];
  const outcome = await told((request, response) => {
    asked.push(`${request.url?.split('?', 1)[0]} ${request.headers.authorization}`);
    answers()(request, response);
  });
  const login = `Basic ${Buffer.from('guest:se:cret').toString('base64')}`;
  expect(asked.slice(0, 3)).toEqual([
    `/api/overview ${login}`,
    `/api/nodes/rabbit%40mq1 ${login}`,
    `/api/queues ${login}`,
  ]);
  expect(outcome).toMatchObject({
    kind: 'data',
    data: {
      available: 1,
      version: '3.10.8',
      cluster: 'rabbit@mq1',
      queue_count: 2,
      messages: 3,
      longest_queue: 'work',
      longest_queue_messages: 3,
      queues: { work: { messages: 3, consumers: 0 }, other: { messages: 0 } },
      memory_alarm: 0,
      partitions: 0,
      'publish/s': 0,
    },
  });
  expect(JSON.stringify(outcome)).not.toContain('cret');
  const checks = verdicts(outcome);
  expect(await checks.groups()).toEqual(['rabbitmq']);
  for (const name of ['answers', 'alarms', 'cluster', 'queues', 'files']) {
    expect(await checks.check(name)).toMatch(/^ok: /);
  }
});

test.each([
  [
    'alarms',
    '"disk_free_alarm": false',
    '"disk_free_alarm": true',
    /^critical: .*low on disk space/,
  ],
  [
    'cluster',
    '"partitions": []',
    '"partitions": ["rabbit@mq2"]',
    /^critical: partitioned from rabbit@mq2/,
  ],
  [
    'cluster',
    '"running": true',
    '"running": false',
    /^critical: rabbit@mq2 is stopped or unreachable/,
  ],
  [
    'queues',
    '"messages": 3',
    '"messages": 25000',
    /^warning: RabbitMQ queue work has 25000 messages/,
  ],
  [
    'queues',
    '"messages": 3',
    '"messages": 250000',
    /^critical: RabbitMQ queue work has 250000 messages/,
  ],
  [
    'files',
    '"fd_used": 39',
    '"fd_used": 19000',
    /^warning: 95\.0 % of RabbitMQ's file descriptors are in use/,
  ],
])('the check %s detects %s changing to %s', async (name, from, to, verdict) => {
  const outcome = await told(answers((text) => text.replaceAll(from, to)));
  expect(await verdicts(outcome).check(name)).toMatch(verdict);
});

test('queues of other virtual hosts include the vhost name, and exclusive queues have no series', async () => {
  const outcome = await told(
    answers((text) =>
      text
        .replace('"vhost": "/"', '"vhost": "shop"')
        .replace(/("auto_delete": )false(?=[^}]*"other")/, '$1true'),
    ),
  );
  expect(Object.keys(Object(outcome).data.queues)).toEqual(['shop/work']);
});

test('a newly started server has little data and no problems', async () => {
  const outcome = await told(({ url = '' }, response) => {
    if (url.startsWith('/api/nodes')) response.end('[]');
    else if (url.startsWith('/api/queues')) response.end('{"items":[]}');
    else
      response.end(
        '{"rabbitmq_version":"3.10.8","node":"rabbit@mq1","queue_totals":[],"message_stats":[]}',
      );
  });
  expect(outcome).toMatchObject({ kind: 'data', data: { available: 1, messages: 0, queues: {} } });
  const checks = verdicts(outcome);
  expect(await checks.check('answers')).toMatch(/^ok/);
  expect(await checks.check('alarms')).toBe('not for this machine');
});

test.each([401, 403])('HTTP %i is reported with a fix and without the password', async (status) => {
  const outcome = await told((_, response) => {
    response.writeHead(status).end('{"error":"not_authorized","reason":"Login failed"}');
  });
  expect(outcome).toMatchObject({
    kind: 'missing-configuration',
    reason: 'RabbitMQ denied access to user guest: Login failed',
  });
  expect(JSON.stringify(outcome)).not.toContain('cret');
});

test.each([
  ['a page of somebody else', 200, '<html>'],
  ['an answer of another form', 200, '{"rabbitmq_version": 3}'],
  ['a redirection', 302, ''],
])('%s is an error that names its location', async (_, status, body) => {
  const outcome = told((_request, response) => {
    response.writeHead(status, { location: 'http://127.0.0.1:1/' }).end(body);
  });
  await expect(outcome).rejects.toThrow(/^http:\/\/127\.0\.0\.1:\d+ returned .* for overview$/);
});

test('another Erlang application is not detected as RabbitMQ', async () => {
  const couch = hostWith({ '/proc/7/comm': 'beam.smp\n', '/proc/7/cmdline': 'beam.smp\0couch\0' });
  expect(await collectWith(packParameters('rabbitmq'), rabbitmq, couch)).toMatchObject({
    kind: 'not-eligible',
  });
});

test.each([
  [1, /^ok/],
  [200_000, /^critical: .*queue orders/],
])('streams are no backlog, and do not hide a queue of %i', async (messages, expected) => {
  const streams = Array.from({ length: 100 }, (_, at) => ({
    name: `log-${at}`,
    vhost: '/',
    type: 'stream',
    messages: 900_000,
  }));
  const outcome = await told((request, response) => {
    const page = /queues\?page=(\d)/.exec(request.url)?.[1];
    const items =
      page === '1' ? streams : [{ name: 'orders', vhost: '/', type: 'quorum', messages }];
    if (page === undefined) answers()(request, response);
    else response.end(JSON.stringify({ total_count: 101, items }));
  });
  expect(await verdicts(outcome).check('queues')).toMatch(expected);
});

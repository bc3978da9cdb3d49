// Only what a real engine cannot produce here. See tests/services/docker.test.ts for the rest.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { containerName } from '@/agent/collectors/containers/engine-api';
import { flatten } from '@/agent/collectors/flatten';
import { containerGroups } from '@/common/monitoring/container-groups';
import docker from '@/packs/docker/collectors/docker';
import { applyEvent, isCrash, newRecord } from '@/packs/docker/container-record';
import { packParameters } from '../../support/pack-parameters';
import { collectWith, hostWith } from '../../support/recorded-host';
import { judgeShipped } from '../shipped-check';

const WEB = { Id: 'a'.repeat(64), Names: ['/web'], Image: 'shop', State: 'running', Status: 'Up' };
const INFO = { ServerVersion: '28.0.1', Images: 1, MemTotal: 8e9 };

/** Serves JSON by the end of the path, or a status code. Other paths are 404. With `/_ping`, it is Podman. */
async function engine(responses: Record<string, unknown>, address?: number) {
  const folder = mkdtempSync(join(tmpdir(), 'opsbro-docker-'));
  const socket = join(folder, 'docker.sock');
  const all = { '/info': INFO, '/containers/json': [WEB], ...responses };
  const server = createServer(async (request, response) => {
    const [path] = String(request.url).split('?');
    const given = Object.entries(all).find(([end]) => path.endsWith(end))?.[1] ?? 404;
    const found = typeof given === 'function' ? await given() : given;
    if ('/_ping' in responses) response.setHeader('libpod-api-version', '5.4.2');
    response.statusCode = typeof found === 'number' ? found : 200;
    response.end(JSON.stringify(found));
  });
  await new Promise((resolve) =>
    server.listen(address === undefined ? socket : { port: address, host: '127.0.0.1' }, resolve),
  );
  onTestFinished(() => {
    server.close().closeAllConnections();
    rmSync(folder, { recursive: true });
  });
  const url = address === undefined ? '' : `http://127.0.0.1:${server.address().port}/engine/`;
  return async (runs = 1) => {
    const host = hostWith({ [socket]: '' });
    const hosts = Array.from({ length: runs }, (_, at) => host.later(at * 30_000));
    const outcome = await collectWith(packParameters('docker', { socket, url }), docker, ...hosts);
    if (outcome.kind !== 'data') return outcome;
    flatten('docker', docker.shape, outcome.data);
    return outcome.data;
  };
}

describe('docker', () => {
  test('an unhealthy Podman container leaves its service, also while inspections fail', async () => {
    const { list, inspect } = JSON.parse(
      readFileSync('tests/fixtures/services/podman-5.4-unhealthy.json', 'utf8'),
    );
    const inspections = [inspect];
    const collect = await engine({
      '/_ping': 'OK',
      '/containers/json': list,
      [`${list[0].Id}/json`]: () => inspections.shift() ?? 500,
    });
    expect((await collect(2)).services).toEqual([
      { name: 'shop', problem: 'container shop is unhealthy' },
    ]);
  });

  test('reads the usage of cgroup v2, with CPU relative to one core', async () => {
    let seconds = 0;
    const stats = () => {
      seconds += 15;
      return {
        cpu_stats: { cpu_usage: { total_usage: seconds * 1e9 } },
        memory_stats: { usage: 1_060, limit: 1_000, stats: { inactive_file: 100 } },
        networks: { eth0: { rx_bytes: seconds * 50, tx_bytes: 0 } },
      };
    };
    const data = await (await engine({ '/stats': stats }))(2);
    expect(data.nearly_full).toEqual(['web']);
    expect(data.containers.web).toMatchObject({
      ...{ cpu_percent: 50, memory_bytes: 960, memory_used_percent: 96 },
      received_bytes_per_second: 25,
    });
    expect(await judgeShipped('docker.memory', { data: { docker: data } })).toMatchObject({
      state: 'warning',
      output: expect.stringContaining('web uses 96 % of its memory limit'),
    });
  });

  test.each([
    ['dead', 'Dead', {}, 'is dead'],
    ['exited', 'Exited (9) 1 second ago', 500, 'exited with code 9'],
    [
      'exited',
      'Exited (137)',
      { ExitCode: 137, OOMKilled: true },
      'was OOM-killed (exit code 137)',
    ],
    ['running', 'Up', { Healthcheck: { Status: 'unhealthy' } }, 'is unhealthy'],
    [
      ...['running', 'Up'],
      { Health: { Status: 'unhealthy', Log: [{ Output: 'x\n'.repeat(9_000) }] } },
      `is unhealthy: ${'x '.repeat(99)}x…`,
    ],
  ])('behind a proxy without events, %s (%s) is critical', async (State, Status, state, text) => {
    const inspect = typeof state === 'number' ? state : { RestartCount: 0, State: state };
    const responses = { '/containers/json': [{ ...WEB, State, Status }], '/events': 403 };
    const collect = await engine({ ...responses, 'a/json': inspect }, 0);
    expect((await collect()).monitored).toMatchObject([{ name: 'web', state: 'critical', text }]);
  });

  test('with only Docker, there are no other engines to check', async () => {
    const data = { docker: await (await engine({}))() };
    expect(await judgeShipped('docker.engines', { data })).toMatchObject({ state: 'ok' });
  });

  test('an engine that a deployment slows down is still up', async () => {
    const collect = await engine({ '/info': () => sleep(3_200, INFO) });
    expect(await collect()).toMatchObject({ available: 1 });
  });

  test('an inspection that fails ends no problem', async () => {
    const responses = [{ RestartCount: 0, State: { Health: { Status: 'unhealthy' } } }];
    const collect = await engine({ 'a/json': () => responses.pop() ?? 500 });
    expect((await collect(2)).monitored).toMatchObject([{ name: 'web', state: 'skipped' }]);
  });

  test('without events, a restart loop shows in the restart count', async () => {
    let restarts = 0;
    const collect = await engine({ 'a/json': () => ({ RestartCount: restarts++ }) });
    expect(await collect(3)).toMatchObject({
      restarting: ['web'],
      monitored: [{ state: 'warning' }],
    });
  });

  test.each([
    [{ '/info': 'hello' }, 'the engine returned 200 without data for /info'],
    [{ '/containers/json': [{ ...WEB, Id: '../x' }] }, 'without data for /containers/json'],
    [{ '/containers/json': 500 }, 'the engine returned 500 for /containers/json'],
  ])('the response %j makes the engine unavailable', async (responses, problem) => {
    expect(await (await engine(responses, 0))()).toMatchObject({
      available: 0,
      problem: expect.stringContaining(problem),
    });
  });

  test('a restrictive proxy produces advice on what to allow', async () => {
    expect(await (await engine({ '/info': 403 }))()).toMatchObject({
      kind: 'missing-configuration',
      reason: expect.stringContaining('403 for /info'),
      fix: expect.stringContaining('GET /info and /containers'),
    });
  });

  test('a host without an engine is not eligible', async () => {
    const outcome = await collectWith(packParameters('docker'), docker, hostWith({}));
    expect(outcome).toMatchObject({ kind: 'not-eligible' });
  });
});

test('a container has its own name, not a link alias or arbitrary text', () => {
  const Id = '735fe74e706025adf218';
  expect(containerName({ Id, Names: ['/other/alias', '/web'] })).toBe('web');
  expect(containerName({ Id, Names: ['/web@root'] })).toBe('735fe74e7060');
  expect(containerName({ Id, Names: null })).toBe('735fe74e7060');
});

test('containers are grouped by project and engine, and sorted by service', () => {
  const groups = containerGroups([
    { name: 'lone', engine: 'Docker' },
    { name: 'a', engine: 'Docker', project: 'shop', service: 'web' },
    { name: 'b', engine: 'Docker', project: 'shop', service: 'db' },
    { name: 'a@root', engine: 'Podman', project: 'shop', service: 'web' },
  ]);
  expect(groups.map(([title, some]) => `${title}: ${some.map(({ name }) => name)}`)).toEqual([
    'Project shop (Docker): b,a',
    'Other containers (Docker): lone',
    'Project shop (Podman): a@root',
  ]);
});

test.each([
  ['a crash', [], true],
  ['a stop', [[100, 'cleanup']], false],
  ['a stop on a busy host', [[2_000, 'cleanup']], false],
  [
    'a crash and its removal',
    [
      [2_000, 'cleanup'],
      [2_100, 'remove'],
    ],
    true,
  ],
  ['a crash and a later stop', [[60_000, 'cleanup']], true],
])('Podman 4.3: %s is recognised', (_, later, expected) => {
  const record = newRecord('web');
  for (const [atMs, action] of [[0, 'died'], [0, 'cleanup'], ...later])
    applyEvent(record, { atMs, action, exitCode: 2 }, true);
  expect(record.exit !== undefined && isCrash(record, record.exit)).toBe(expected);
});

test.each([
  [134, 2_000, true],
  [139, 2_000, true],
  [139, 100, false],
  [137, 2_000, false],
  [143, 2_000, false],
])('Podman 4.3: code %i with a second cleanup after %i ms is a crash: %s', (code, ms, expected) => {
  const record = newRecord('web');
  applyEvent(record, { atMs: 0, action: 'died', exitCode: code }, true);
  for (const atMs of [0, ms]) applyEvent(record, { atMs, action: 'cleanup' }, true);
  expect(record.exit !== undefined && isCrash(record, record.exit)).toBe(expected);
});

// In about one of ten runs of `podman rm -f`, the exit's own cleanup precedes the removal.
test.each([
  [137, 90, false],
  [137, 2_000, false],
  [143, 90, false],
  [130, 90, false],
  [143, 2_000, false],
  [137, 5_000, true],
  [1, 90, true],
  [139, 90, true],
])(
  'Podman 4.3: code %i, a cleanup and a removal after %i ms is a crash: %s',
  (code, ms, expected) => {
    const record = newRecord('web');
    applyEvent(record, { atMs: 0, action: 'died', exitCode: code }, true);
    applyEvent(record, { atMs: 45, action: 'cleanup' }, true);
    applyEvent(record, { atMs: ms, action: 'remove' }, true);
    expect(record.exit !== undefined && isCrash(record, record.exit)).toBe(expected);
  },
);

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { flatten } from '@/agent/collectors/flatten';
import docker from '@/packs/docker/collectors/docker';
import { containerName, healthOf } from '@/packs/docker/container-metrics';
import { RunningChecks } from '../../agent/monitoring/checks/running-checks';
import { packParameters, shippedPack } from '../../support/pack-parameters';
import { recordedAnswer } from '../../support/recorded-answer';
import { collectWith, hostWith } from '../../support/recorded-host';
import { judgeShipped } from '../shipped-check';

/** Recorded responses of Docker Engine 20.10, by path. */
const RECORD: Readonly<Record<string, unknown>> = JSON.parse(recordedAnswer('docker-20.10.json'));

const folder = mkdtempSync(join(tmpdir(), 'opsbro-docker-'));
const socket = join(folder, 'docker.sock');
const parameters = packParameters('docker', { socket });
const RUNNING = { '/proc/7/comm': 'dockerd\n', [socket]: '' };

afterAll(() => rmSync(folder, { recursive: true }));

/** A mock engine on a real socket; undefined responses are 404. */
async function engine(answer: (path: string) => unknown, status = 200) {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    asked.push(`${request.method} ${request.url}`);
    response.setHeader('api-version', '1.41');
    const found = answer(request.url?.replace('/v1.41', '') ?? '');
    response.statusCode = found === undefined ? 404 : status;
    response.end(JSON.stringify(found ?? { message: 'no such thing' }));
  });
  server.listen(socket);
  await once(server, 'listening');
  return {
    asked,
    async [Symbol.asyncDispose]() {
      server.close();
      server.closeAllConnections();
      await once(server, 'close');
    },
  };
}

async function dataOf(...hosts: Parameters<typeof collectWith>[2][]) {
  const outcome = await collectWith(parameters, docker, ...hosts);
  if (outcome.kind !== 'data') throw new Error(outcome.reason);
  flatten('docker', docker.shape, outcome.data);
  return outcome.data;
}

describe('docker', () => {
  test('reports the containers of a real engine', async () => {
    await using recorded = await engine((path) => RECORD[path]);
    const first = hostWith(RUNNING);
    expect(await dataOf(first, first.later(30_000))).toMatchObject({
      ...{ available: 1, version: '20.10.24+dfsg1', images: 1 },
      states: { running: 2, restarting: 1, exited: 1, paused: 0 },
      ...{ unhealthy: ['sick'], restarting: ['looping'], nearly_full: [], left_out: [] },
      containers: {
        web: {
          health: 'healthy',
          restarts: 0,
          cpu_percent: 0,
          memory_used_percent: expect.any(Number),
        },
        sick: { health: 'unhealthy', memory_used_percent: undefined },
        looping: { state: 'restarting', restarts: 8, running: 0 },
        done: { state: 'exited', health: 'none' },
      },
    });
    expect(recorded.asked.every((line) => line.startsWith('GET '))).toBe(true);
  });

  test('reads Podman health from the inspect response, using versioned paths', async () => {
    const inspect = { RestartCount: 0, State: { Health: { Status: 'unhealthy' } } };
    await using podman = await engine((path) => (path.endsWith('/json') ? inspect : RECORD[path]));
    const host = hostWith(
      { '/run/podman/podman.sock': '' },
      { links: { [socket]: '/run/podman/podman.sock' } },
    );
    expect(await dataOf(host)).toMatchObject({ unhealthy: ['sick', 'web'] });
    expect(podman.asked.filter((line) => !line.includes('/v1.41/'))).toEqual(['GET /_ping']);
  });

  test('reports CPU usage relative to one CPU, and network rates', async () => {
    const stats = (seconds: number) => ({
      cpu_stats: { cpu_usage: { total_usage: seconds * 1e9 } },
      memory_stats: { usage: 900, limit: 1_000, stats: { inactive_file: 100 } },
      networks: {
        eth0: { rx_bytes: seconds * 50, tx_bytes: 0 },
        eth1: { rx_bytes: 0, tx_bytes: 0 },
      },
    });
    let seconds = 100;
    await using _ = await engine((path) => {
      if (!path.includes('/stats')) return RECORD[path];
      seconds += 15;
      return stats(seconds);
    });
    const only = packParameters('docker', { socket, containers_max: 1, memory_warning: 80 });
    const first = hostWith(RUNNING);
    const outcome = await collectWith(only, docker, first, first.later(30_000));
    expect(outcome).toMatchObject({
      data: {
        containers: {
          sick: {
            cpu_percent: 50,
            memory_bytes: 800,
            memory_used_percent: 80,
            received_bytes_per_second: 25,
          },
        },
        ...{ nearly_full: ['sick'], left_out: ['containers: 3 of them'] },
      },
    });
  });

  test('a container restarted since the last run is restarting', async () => {
    let restarts = 3;
    await using _ = await engine((path) => {
      if (!/^\/containers\/735.*\/json/.test(path)) return RECORD[path];
      restarts += 1;
      return { RestartCount: restarts };
    });
    const first = hostWith(RUNNING);
    expect(await dataOf(first, first.later(30_000))).toMatchObject({
      restarting: ['looping', 'web'],
    });
  });

  test('an engine without per-container details is still available', async () => {
    await using _ = await engine((path) =>
      /^\/containers\/\w+\//.test(path) ? undefined : RECORD[path],
    );
    expect(await dataOf(hostWith(RUNNING))).toMatchObject({
      available: 1,
      containers: { web: { running: 1, restarts: undefined } },
    });
  });

  test('another service on the socket is not taken for an engine', async () => {
    await using _ = await engine(() => 'hello');
    expect(await dataOf(hostWith(RUNNING))).toEqual({
      available: 0,
      problem: 'the engine returned 200 without data for /info',
    });
  });

  test('a restrictive proxy produces advice on what to allow', async () => {
    await using _ = await engine(() => 'no', 403);
    expect(await collectWith(parameters, docker, hostWith(RUNNING))).toMatchObject({
      kind: 'missing-configuration',
      reason: expect.stringContaining('403 for /info'),
      fix: expect.stringContaining('GET /info and /containers'),
    });
  });

  test('the systemd activation socket of a stopped engine is not queried', async () => {
    await using sleeping = await engine((path) => RECORD[path]);
    const outcome = await collectWith(parameters, docker, hostWith({ [socket]: '' }));
    expect(outcome).toMatchObject({ kind: 'not-eligible' });
    expect(sleeping.asked).toEqual([]);
  });

  test('a socket that is mounted into a container is queried', async () => {
    await using _recorded = await engine((path) => RECORD[path]);
    const host = hostWith({ '/.dockerenv': '', [socket]: '' });
    expect(await dataOf(host)).toMatchObject({ available: 1 });
  });

  test('a configured address replaces the socket', async () => {
    const server = createServer((request, response) => {
      response.end(JSON.stringify(RECORD[request.url?.replace('/engine', '') ?? '']));
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = server.address();
    const port = typeof address === 'object' ? address?.port : 0;
    try {
      const url = `http://127.0.0.1:${port}/engine/`;
      const outcome = await collectWith(packParameters('docker', { url }), docker, hostWith({}));
      expect(outcome).toMatchObject({ data: { available: 1, images: 1 } });
    } finally {
      server.close();
      server.closeAllConnections();
    }
  });
});

describe('a container', () => {
  test.each([
    ['Up 3 hours (unhealthy)', 'unhealthy'],
    ['Up 3 hours (healthy)', 'healthy'],
    ['Up 2 seconds (health: starting)', 'starting'],
    ['Up 3 hours', 'none'],
    ['Exited (1) 2 days ago', 'none'],
  ])('listed as %j is %s', (Status, health) => {
    expect(healthOf({ Status })).toBe(health);
  });

  test('uses its own name, not a link alias', () => {
    const Id = '735fe74e706025adf218';
    expect(containerName({ Id, Names: ['/other/alias', '/web'] })).toBe('web');
    expect(containerName({ Id, Names: null })).toBe('735fe74e7060');
  });
});

describe('the checks of docker', () => {
  const at = (data: object) => ({
    data: {
      docker: {
        ...{ available: 1, states: { running: 4 } },
        active: [{ name: 'web', kind: 'manual' }],
        containers: { web: { memory_bytes: 1 } },
        ...{ restarting: [], restarted: [], ...data },
      },
    },
  });

  test('are OK when all containers are healthy', async () => {
    for (const id of ['answers', 'containers', 'memory']) {
      expect(await judgeShipped(`docker.${id}`, at({})), id).toMatchObject({ state: 'ok' });
    }
  });

  test.each([
    [
      'containers',
      { active: [{ name: 'sick', health: 'unhealthy' }] },
      'critical',
      /^container sick is unhealthy/,
    ],
    ['containers', { restarting: ['web'] }, 'warning', /^container web is in a restart loop/],
    [
      'memory',
      { containers: { web: { memory_bytes: 1, memory_used_percent: 96 } } },
      'warning',
      /web uses 96 % of its memory limit/,
    ],
    ['answers', { available: 0, problem: 'connection refused' }, 'critical', /connection refused$/],
  ])('%s of %o is %s', async (id, data, state, output) => {
    expect(await judgeShipped(`docker.${id}`, at(data))).toMatchObject({
      state,
      output: expect.stringMatching(output),
    });
  });
});

describe('a container that disappears', () => {
  const always = { RestartPolicy: { Name: 'always' } };
  const MISSING = ['containers critical: container web is not running'];

  test.each([
    ['removed', { name: 'web', config: always }, [], MISSING],
    ['stopped', { name: 'web' }, [{ name: 'web', State: 'exited' }], MISSING],
    ['paused', { name: 'web' }, [{ name: 'web', State: 'paused' }], MISSING],
    ['recreated', { name: 'web', config: always }, [{ name: 'web', Id: 'b'.repeat(12) }], []],
    ['redeployed', { name: 'web-1a2b3c4', config: always }, [{ name: 'web-5d6e7f8' }], []],
    ['run with --rm', { name: 'web', config: { AutoRemove: true } }, [], []],
    ['a Swarm task', { name: 'web', Labels: { 'com.docker.swarm.task.id': 'x' } }, [], []],
    ['a Compose job', { name: 'web', Labels: { 'com.docker.compose.oneoff': 'True' } }, [], []],
  ])('%s', async (...[, first, later, changes]) => {
    let containers = [first];
    const base = { Id: 'a'.repeat(12), Image: 'shop', State: 'running', Status: 'Up 1 hour' };
    await using _engine = await engine((path) => {
      if (path.includes('all=1'))
        return containers.map((one) => ({ ...base, Names: [`/${one.name}`], ...one }));
      if (/^\/containers\/\w+\/json/.test(path))
        return { RestartCount: 0, HostConfig: first.config ?? {} };
      return RECORD[path];
    });
    const agent = new RunningChecks(shippedPack('docker'));
    agent.data = { docker: await dataOf(hostWith(RUNNING)) };
    await agent.collect(2);
    agent.restart();
    containers = later;
    agent.data = { docker: await dataOf(hostWith(RUNNING)) };
    expect(await agent.collect(4)).toEqual(changes);
  });
});

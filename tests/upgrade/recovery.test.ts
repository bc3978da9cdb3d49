import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { startPostgres } from '@/scripts/lib/postgres.mjs';
import type { AgentUnderTest } from './support/agent-under-test';
import { Deployment } from './support/deployment';
import { ManualHost, manual } from './support/manual-host';
import { CURRENT } from './support/paths';
import { ADMIN, depthChange, type Populated, populate } from './support/populate';
import { cliPath, eventually, startProgram } from './support/processes';
import { reservePort } from './support/reserve-port';
import { PASSWORD, type ServerUnderTest } from './support/server-under-test';
import { storedSamples } from './support/stored-state';

/** An agent backs off for up to a minute. */
const RECONNECTION = { interval: 1_000, timeout: 120_000 };

const postgres = await startPostgres();
const deployment = new Deployment();

afterAll(async () => {
  await deployment.close();
  postgres.stop();
});

async function newHost(installation: string, name: string): Promise<ManualHost> {
  return new ManualHost(
    await deployment.server(installation, name),
    deployment.directory,
    postgres.url,
  );
}

describe('recovery', () => {
  const scope = 'global';
  let host: ManualHost;
  let server: ServerUnderTest;
  let agent: AgentUnderTest;
  let later: AgentUnderTest;
  let data: Populated;
  let files: string[][];

  const readFiles = () => {
    const path = join(host.data, 'server', 'keys');
    return readdirSync(path).map((name) => [name, readFileSync(join(path, name), 'utf8')]);
  };
  const nodePacks = async () =>
    (await server.query('packs.nodes', { scope })).find(
      (row: { nodeId: string }) => row.nodeId === data.nodeId,
    );
  const joinString = async () => (await server.call('enrolment.create', {})).joinString;
  const connectedTo = async (one: ServerUnderTest) =>
    (await one.call('health.server')).ingest.agentsConnected;

  async function deploy(changes: object[]): Promise<void> {
    const { revision } = await server.mutate('packs.push', {
      scope,
      base: 2,
      changes,
      reason: 'test',
    });
    await expect.poll(nodePacks).toMatchObject({ revision, refused: 0 });
  }

  async function rename(displayName: string): Promise<void> {
    await server.mutate('nodes.edit', {
      nodeId: data.nodeId,
      displayName,
      groups: [],
      collectorIntervalsMs: {},
    });
    await expect
      .poll(async () => JSON.stringify(await agent.api('/v1/agent')))
      .toContain(displayName);
  }

  async function expectRestored(): Promise<void> {
    expect(await host.run(...manual('backup', 'Check the result'))).toContain('rows are intact');
    expect(readFiles()).toEqual(files);
    server.cookie = await server.signIn(ADMIN);
    expect(await server.query('dashboards.get', { id: 'sales' })).toMatchObject({ title: 'Sales' });
    await server.mutate('account.prove', { password: PASSWORD });
    const { token } = await server.mutate('tokens.create', {
      name: 'new',
      scopes: ['*:read'],
      expiresInDays: 1,
    });
    expect(await storedSamples(server, token, 'orders')).toHaveLength(data.samples.length);
    deployment.webhooks.length = 0;
    await server.mutate('channels.test', data.channel);
    expect(deployment.webhooks[0]?.headers).toHaveProperty('webhook-signature');
    const sinceMs = Date.now();
    await eventually(async () => {
      const { rows } = await server.query('nodes.list', {});
      expect(
        rows.find(({ id }: { id: string }) => id === data.nodeId).lastReportMs,
      ).toBeGreaterThan(sinceMs);
    });
  }

  beforeAll(async () => {
    host = await newHost(CURRENT, 'server');
    ({ server } = host);
    agent = deployment.agent(CURRENT, 'web-1');
    later = deployment.agent(CURRENT, 'web-2');
    data = await populate(server, agent, await deployment.receiveWebhooks());
    files = readFiles();
  });

  test('a lost embedded server recovers on PostgreSQL, with an agent ahead of the backup', async () => {
    expect(await host.run(...manual('backup', 'Create a backup'))).toContain('is intact');
    await deploy([depthChange(50)]);
    await rename('lost-name');
    await server.mutate('zones.rotateKey', { name: 'default' });
    await startProgram([cliPath(CURRENT), 'agent', 'rotate-key'], agent.variables).exited;
    await expect
      .poll(() => readdirSync(join(agent.directory, 'identity')).join())
      .toContain('previous');
    await later.join(await joinString());
    await host.destroy();

    await host.setUpPostgres();
    expect(await host.run(...manual('backup', 'Recover on a new host'))).toContain(
      'Database: PostgreSQL',
    );
    expect(existsSync(join(host.data, 'server/pg'))).toBe(false);
    await expectRestored();
    await expect.poll(nodePacks).toMatchObject({ revision: 3, refused: 2 });
    const folder = join(host.home, 'packs');
    await server.cli('packs', 'pull', folder);
    await server.cli('packs', 'push', folder, '--reason', 'After the restore');
    await expect.poll(nodePacks).toMatchObject({ revision: 4, refused: 0 });
    await expect.poll(() => agent.evaluate('{{collector.queue.depth}}')).toBe(32);
    await rename('new-name');
  });

  test('a node that was added after the backup joins again and gossips with the others', async () => {
    const file = join(host.home, 'join');
    writeFileSync(file, await joinString(), { mode: 0o600 });
    await later.cli('agent', 'join', '--join-file', file);
    await later.start();
    onTestFinished(() => later.stop());
    await expect.poll(() => connectedTo(server), RECONNECTION).toBe(2);
    await expect
      .poll(async () => JSON.stringify(await agent.api('/v1/members')))
      .toContain('web-2');
  });

  test('PostgreSQL is restored in place, but never overwritten', async () => {
    await host.run(...manual('backup', 'Create a backup'));
    const restore = () =>
      server.cli('restore', join(host.home, 'fleet.backup'), '--data', host.data);
    await expect(restore()).rejects.toThrow('stop the server first');
    await server.stop();
    await expect(restore()).rejects.toThrow('is not empty');
    await host.run(...manual('postgresql', 'Empty the database for a restore'));
    await host.run(...manual('backup', 'Restore on the same host'));
    await expectRestored();
  });

  test('a lost PostgreSQL server recovers on the embedded database, after a key rotation', async () => {
    await agent.stop();
    await server.cli('keys', 'rotate');
    await agent.start();
    await rename('after-rotation');
    await host.destroy();
    expect(await host.run(...manual('backup', 'Recover on a new host'))).toContain(
      'Database: embedded',
    );
    await expectRestored();
  });

  test('data moves to PostgreSQL, fails over to a second server and moves back', async () => {
    await agent.stop();
    await host.setUpPostgres();
    await host.run(...manual('postgresql', 'Move existing data'));
    const second = await newHost(CURRENT, 'second');
    const balancer = `127.0.0.1:${await reservePort()}`;
    const [onFirst = '', onSecond = ''] = manual('postgresql', 'Run multiple servers');
    await host.run(onFirst.replace('https://ops.example.org:7788', `http://${balancer}`));
    const config = manual('postgresql', 'Run multiple servers', 'haproxy')
      .join('')
      .replace('bind :7788', `bind ${balancer}`)
      .replace('192.0.2.11:7788', new URL(server.url).host)
      .replace('192.0.2.12:7788', new URL(second.server.url).host);
    writeFileSync(join(host.home, 'haproxy.cfg'), config);
    const haproxy = spawn('/usr/sbin/haproxy', ['-f', 'haproxy.cfg'], {
      cwd: host.home,
      stdio: 'ignore',
    });
    const closed = once(haproxy, 'close');
    onTestFinished(async () => {
      haproxy.kill();
      await closed;
    });
    await eventually(() => fetch(`http://${balancer}/readyz`));
    const balanced = deployment.agent(CURRENT, 'web-3');
    await balanced.join(await joinString());
    await balanced.start();
    await expect.poll(() => connectedTo(server), RECONNECTION).toBe(1);

    await second.run(onSecond);
    expect(await second.server.cli('keys', 'show')).toEqual(await server.cli('keys', 'show'));
    await server.stop();
    await expect.poll(() => connectedTo(second.server), RECONNECTION).toBe(1);

    await Promise.all([balanced.stop(), second.server.stop()]);
    await host.run(...manual('postgresql', 'Move back to the embedded database'));
    expect(await server.cli('call', 'nodes.list', '{}')).toMatchObject({ total: 3 });
    await server.stop();
  });
});

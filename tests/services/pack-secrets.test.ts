// Covers: agent/packs, server/packs/secrets
import { execFileSync, spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findDeploymentProblems } from '@/server/packs/status/node-status-queries';
import { SmallFleet } from '../integration/small-fleet';
import { linkedPacks } from '../support/linked-packs';
import { admin, startTestServer } from '../support/test-server';
import { freePort, hasPrograms, startService, succeeds } from './support/service-program';

const SERVER = '/usr/bin/redis-server';
const CLIENT = '/usr/bin/redis-cli';
const PASSWORDS = ['first-secret "a" $b', 'second-secret: #é'] as const;
const PATIENCE = { timeout: 60_000, interval: 250 };

type Member = Awaited<ReturnType<SmallFleet['join']>>;

async function startRedis(password: string) {
  const port = await freePort();
  const service = await startService({
    user: 'redis',
    command: (directory) => [
      SERVER,
      ...[
        '--port',
        String(port),
        '--bind',
        '127.0.0.1',
        '--dir',
        directory,
        '--requirepass',
        password,
      ],
    ],
    isReady: () => succeeds(CLIENT, '-p', String(port), 'echo', 'x'),
  });
  onTestFinished(() => service[Symbol.asyncDispose]() as Promise<void>);
  return port;
}

async function collect({ agent }: Member): Promise<string> {
  const { state, reason } = await agent.operations.run('redis');
  return `${state} ${reason}`.trim();
}

function filesWith(text: string, { directory }: Member): string[] {
  const { stdout } = spawnSync('grep', ['-rlF', text, '.'], { cwd: directory, encoding: 'utf8' });
  return stdout.split('\n').filter(Boolean);
}

test.runIf(hasPrograms(SERVER, CLIENT))(
  'each node gets only the password of its own Redis',
  async () => {
    const ports = [await startRedis(PASSWORDS[0]), await startRedis(PASSWORDS[1])];
    await using server = await startTestServer();
    await using fleet = new SmallFleet(server);
    const { packs } = server.as(admin);
    const packsDirectory = linkedPacks(['linux', 'system', 'redis']);
    const one = await fleet.join('one', { packsDirectory });
    const two = await fleet.join('two');
    const key = { pack: 'redis', name: 'password' };
    async function setPort(scope: string, port: unknown, value?: string) {
      const { base, changes } = await packs.edit({
        scope,
        edit: { does: 'set', pack: 'redis', values: [`port=${port}`] },
      });
      const secrets = value === undefined ? [] : [{ ...key, scope, value }];
      return (await packs.push({ scope: 'global', base, changes, secrets, reason: 'Port' }))
        .revision;
    }

    two.agent.groups.setConfigured(['cache']);
    await setPort('node:one', ports[0], PASSWORDS[0]);
    const working = await setPort('group:cache', ports[1], PASSWORDS[1]);
    await packs.setSecret({
      pack: 'grafana',
      name: 'token',
      scope: 'global',
      value: 'unused-secret',
    });
    await expect.poll(() => collect(one), PATIENCE).toBe('ok');
    await expect.poll(() => collect(two), PATIENCE).toBe('ok');
    expect(filesWith('first-secret', one)).toEqual(['./packs/pushed/node.json']);
    expect(statSync(join(one.directory, 'packs/pushed/node.json')).mode & 0o777).toBe(0o600);
    expect(
      [
        filesWith('first-secret', two),
        filesWith('second-secret', one),
        filesWith('unused-secret', one),
      ].flat(),
    ).toEqual([]);
    expect(
      JSON.stringify(await server.as(admin).configuration.pack({ pack: 'redis' })),
    ).not.toMatch(/(first|second)-secret/);

    // The other Redis would log an attempt with this node's password.
    const base = await setPort('node:one', ports[1]);
    await expect
      .poll(() => collect(one), PATIENCE)
      .toMatch(/^missing-configuration .*withheld.*port/);
    const check = () =>
      one.agent.monitoring.checks.reports().find(({ id }) => id === 'redis.answers');
    await expect
      .poll(check, PATIENCE)
      .toMatchObject({ state: 'unknown', output: expect.stringContaining('withheld') });
    expect(await findDeploymentProblems(server.database)).toMatchObject([
      { text: expect.stringContaining('withheld') },
    ]);
    expect(filesWith('first-secret', one)).toEqual([]);
    const env = { REDISCLI_AUTH: PASSWORDS[1] };
    expect(
      execFileSync(CLIENT, ['-p', String(ports[1]), 'acl', 'log'], {
        env,
        encoding: 'utf8',
      }).trim(),
    ).toBe('');
    await packs.restore({ scope: 'global', base, revision: working, reason: 'Wrong port' });
    await expect.poll(() => collect(one), PATIENCE).toBe('ok');

    two.agent.groups.setConfigured([]);
    await expect.poll(() => filesWith('second-secret', two), PATIENCE).toEqual([]);

    await fleet.end(one);
    await server.stop();
    expect(
      await collect(await fleet.join('one', { directory: one.directory, packsDirectory })),
    ).toBe('ok');
  },
);

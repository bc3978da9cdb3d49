// Covers: packs/redis
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { holdConnections } from './support/hold-connections';
import { packOnMachine } from './support/pack-on-machine';
import { freePort, hasPrograms, startService, succeeds } from './support/service-program';
import { makeTlsFiles } from './support/tls-files';

const SERVER = '/usr/bin/redis-server';
const CLIENT = '/usr/bin/redis-cli';
const PASSWORD = 'correct horse "battery" $taple';

async function startRedis(port: number, ...words: string[]) {
  return await startService({
    user: 'redis',
    command: (directory) => [
      SERVER,
      ...['--port', String(port), '--bind', '127.0.0.1', '--dir', directory, ...words],
    ],
    isReady: () => succeeds(CLIENT, '-p', String(port), 'echo', 'x'),
  });
}

function redisCli(port: number, ...words: string[]): string {
  return execFileSync(CLIENT, ['-p', String(port), ...words], { encoding: 'utf8' });
}

function infoOf(port: number, key: string): string | undefined {
  return new RegExp(`^${key}:(.*?)\r?$`, 'm').exec(redisCli(port, 'info'))?.[1];
}

describe.runIf(hasPrograms(SERVER, CLIENT))('redis', () => {
  test('metrics match the native Redis client', async () => {
    const port = await freePort();
    await using _redis = await startRedis(port, '--maxmemory', '64mb');
    using pack = await packOnMachine('redis', { port });
    redisCli(port, 'mset', 'a', '1', 'b', '2', 'c', '3');
    redisCli(port, '-n', '3', 'setex', 'd', '1000', '4');

    expect(await pack.run()).toMatchObject({ state: 'ok', reason: '' });
    expect(pack.facts).toMatchObject({ version: infoOf(port, 'redis_version'), role: 'master' });
    expect(pack.value('keys')).toBe(4);
    expect(pack.value('databases.db3.keys')).toBe(1);
    expect(pack.value('maxmemory')).toBe(64 * 1_048_576);
    expect(pack.value('maxclients')).toBe(Number(infoOf(port, 'maxclients')));
    expect(pack.value('used_memory')).toBeGreaterThan(500_000);

    for (const key of ['a', 'none']) redisCli(port, '-r', '500', 'get', key);
    await pack.run();
    expect(pack.value('total_commands_processed/s')).toBeGreaterThan(10);
    expect(pack.value('hit_percent')).toBeCloseTo(50, 0);

    expect(await pack.verdicts.groups()).toEqual(['redis']);
    expect(await pack.verdicts.check('answers')).toMatch(/^ok: Redis 7\.\S+ responded in \d/);
    expect(await pack.verdicts.check('memory')).toMatch(/^ok: 1\.\d % of Redis's maxmemory/);
    expect(await pack.verdicts.check('clients')).toMatch(/^ok: 1 of \d+ Redis clients/);
    expect(await pack.verdicts.check('persistence')).toMatch(/^ok/);
    expect(await pack.verdicts.check('replication')).toBe('not for this machine');
  });

  test('an INFO-only user detects a failed save and maxclients', async () => {
    const port = await freePort();
    await using redis = await startRedis(port, '--maxclients', '5');
    redisCli(port, 'acl', 'setuser', 'opsbro', 'on', '>secret', '+info');
    using pack = await packOnMachine('redis', { port, user: 'opsbro', password: 'secret' });
    mkdirSync(`${redis.directory}/dump.rdb`);
    redisCli(port, 'bgsave');
    const persistence = () => pack.run().then(() => pack.verdicts.check('persistence'));
    await expect.poll(persistence).toMatch(/^critical/);
    using _clients = await holdConnections(port, 8);
    await pack.run();
    expect(await pack.verdicts.check('answers')).toMatch(
      /^critical: .*(max number of clients|connection reset)/,
    );
  });

  test('full memory is critical only if Redis rejects writes', async () => {
    const port = await freePort();
    await using _redis = await startRedis(port, '--maxmemory', '3mb');
    using pack = await packOnMachine('redis', { port });
    const fill = "for i = 1, 3000 do redis.call('set', 'key' .. i, string.rep('x', 1000)) end";
    redisCli(port, 'eval', fill, '0');
    await pack.run();
    expect(await pack.verdicts.check('memory')).toMatch(
      /^critical: (9[7-9]|1\d\d)\.\d % of Redis's maxmemory/,
    );
    redisCli(port, 'config', 'set', 'maxmemory-policy', 'allkeys-lru');
    await pack.run();
    expect(await pack.verdicts.check('memory')).toBe('not for this machine');
  });

  test('a missing password is reported by parameter name, and its value is never reported', async () => {
    const port = await freePort();
    await using _redis = await startRedis(port, '--requirepass', PASSWORD);
    using without = await packOnMachine('redis', { port });
    expect(await without.run()).toMatchObject({
      state: 'missing-configuration',
      reason: expect.stringContaining('password required'),
      fix: expect.stringContaining('opsbro packs parameters set redis password -'),
    });
    using wrong = await packOnMachine('redis', { port, password: 'tr0ub4dor' });
    expect(await wrong.run()).toMatchObject({
      state: 'missing-configuration',
      reason: expect.stringContaining('incorrect password'),
    });
    expect(wrong.everything()).not.toContain('tr0ub4dor');
    using right = await packOnMachine('redis', { port, password: PASSWORD });
    expect(await right.run()).toMatchObject({ state: 'ok' });
    expect(right.everything()).not.toContain('battery');
    using user = await packOnMachine('redis', { port, user: 'default', password: PASSWORD });
    expect(await user.run()).toMatchObject({ state: 'ok' });
  });

  test('a killed or hung server is critical within one run', async () => {
    const port = await freePort();
    await using redis = await startRedis(port);
    using pack = await packOnMachine('redis', { port });
    await pack.run();
    redis.signal('SIGSTOP');
    expect(await pack.run()).toMatchObject({ state: 'ok' });
    expect(await pack.verdicts.check('answers')).toMatch(
      /^critical: Redis is not responding: 127\.0\.0\.1:\d+ timed out$/,
    );
    redis.signal('SIGCONT');
    await pack.run();
    expect(await pack.verdicts.check('answers')).toMatch(/^ok/);

    await redis.kill();
    await pack.run();
    expect(await pack.verdicts.check('answers')).toMatch(/^critical: .*connection refused$/);
    expect(await pack.verdicts.check('clients')).toBe('not for this machine');
    expect(await pack.verdicts.groups()).toEqual(['redis']);
  });

  test('a script that blocks every client is critical, and a renamed INFO is not', async () => {
    const [port, hardened] = [await freePort(), await freePort()];
    await using _hardened = await startRedis(hardened, '--rename-command', 'INFO', 'HIDDEN');
    using limited = await packOnMachine('redis', { port: hardened });
    expect(await limited.run()).toMatchObject({ state: 'missing-configuration' });
    expect(await limited.verdicts.check('answers')).toMatch(/^ok: /);

    await using _server = await startRedis(port, '--lua-time-limit', '10');
    using pack = await packOnMachine('redis', { port });
    spawn(CLIENT, ['-p', String(port), 'eval', 'while true do end', '0'], { stdio: 'ignore' });
    const verdict = () => pack.run().then(() => pack.verdicts.check('answers'));
    await expect.poll(verdict).toMatch(/^critical: .*BUSY Redis is busy running a script/);
  });

  test('a replica is watched from both sides', async () => {
    const [port, replicaPort] = [await freePort(), await freePort()];
    await using primary = await startRedis(port);
    await using _replica = await startRedis(replicaPort, '--replicaof', `127.0.0.1 ${port}`);
    using pack = await packOnMachine('redis', { port });
    using replica = await packOnMachine('redis', { port: replicaPort });
    const link = async () => {
      await replica.run();
      return replica.value('master_link_up');
    };
    await expect.poll(link).toBe(1);
    expect(replica.facts).toMatchObject({ role: 'slave', master: `127.0.0.1:${port}` });
    expect(await replica.verdicts.check('replication')).toBe(
      `ok: the Redis replica is connected to 127.0.0.1:${port}`,
    );
    await pack.run();
    expect(pack.value('connected_slaves')).toBe(1);
    await primary.kill();
    await expect.poll(link).toBe(0);
    expect(await replica.verdicts.check('replication')).toMatch(
      /^critical: the Redis replica's connection to 127/,
    );
  });

  test('TLS requires a trusted certificate', async () => {
    using files = await makeTlsFiles();
    const [plain, port] = [await freePort(), await freePort()];
    const own = ['--tls-port', String(port), '--tls-cert-file', files.cert];
    const more = ['--tls-key-file', files.key, '--tls-ca-cert-file', files.ca];
    await using _redis = await startRedis(plain, ...own, ...more, '--tls-auth-clients', 'no');
    const base = { host: 'localhost', port, tls: true };
    const { ca, otherCa } = files;
    const answerWith = async (change: Readonly<Record<string, unknown>>) => {
      using pack = await packOnMachine('redis', { ...base, ...change });
      const { state, reason, fix } = await pack.run();
      return [state, reason, fix, pack.facts.problem ?? ''].join(' | ');
    };
    expect(await answerWith({ tls_ca: ca })).toBe('ok |  |  | ');
    const nobody = /^missing-configuration . .*: its certificate is not trusted.* tls_ca parameter/;
    expect(await answerWith({})).toMatch(nobody);
    expect(await answerWith({ tls_ca: otherCa })).toMatch(nobody);
    expect(await answerWith({ tls_ca: ca, host: '127.0.0.1' })).toMatch(
      /^missing-configuration . cannot connect to 127\.0\.0\.1:\d+: its certificate does not match the host name/,
    );
    expect(await answerWith({ tls_ca: ca, port: plain })).toMatch(/timed out$/);
  });
});

test.runIf(hasPrograms(SERVER, CLIENT))(
  'long lists are found among many keys, without errors',
  async () => {
    const port = await freePort();
    await using _redis = await startRedis(port);
    const fill = "for i = 1, ARGV[1] do redis.call('rpush', KEYS[1], i) end";
    redisCli(port, 'eval', "for i = 1, 5000 do redis.call('set', i, 1) end", '0');
    redisCli(port, 'eval', fill, '1', 'short', '3');
    redisCli(port, 'eval', fill, '1', 'queue:mail é', '40');
    redisCli(port, '-n', '3', 'eval', fill, '1', 'jobs', '500');
    redisCli(port, 'config', 'set', 'requirepass', PASSWORD);
    using pack = await packOnMachine('redis', { port, password: PASSWORD });
    await pack.run();
    expect(pack.facts.lists).toEqual([
      { name: 'jobs (db3)', length: 500 },
      { name: 'queue:mail é', length: 40 },
    ]);

    const admin = (...words: string[]) =>
      redisCli(port, '--no-auth-warning', '-a', PASSWORD, ...words);
    expect(admin('info', 'errorstats')).not.toContain('errorstat_');
    admin('acl', 'setuser', 'monitor', 'on', '>secret', '+info');
    using limited = await packOnMachine('redis', { port, user: 'monitor', password: 'secret' });
    expect(await limited.run()).toMatchObject({ state: 'ok' });
    expect(limited.facts.lists).toBeUndefined();
  },
);

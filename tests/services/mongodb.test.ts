// Covers: packs/mongodb
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MongoClient } from 'mongodb';
import { describe, expect, test } from 'vitest';
import { builtAgentPrints } from './support/built-agent';
import { type PackOnMachine, packOnMachine } from './support/pack-on-machine';
import { freePort, hasPrograms, startService } from './support/service-program';
import { makeTlsFiles } from './support/tls-files';

const SERVER = process.env.OPSBRO_TEST_MONGOD ?? '/usr/bin/mongod';

function startMongod(port: number, ...options: string[]) {
  let log = '';
  return startService({
    user: 'root',
    prepare(directory) {
      log = join(directory, 'output.txt');
    },
    command: (directory) => [
      SERVER,
      `--dbpath=${directory}`,
      '--bind_ip=127.0.0.1',
      `--port=${port}`,
      '--nounixsocket',
      ...options,
    ],
    isReady: () => readFileSync(log, 'utf8').includes('Waiting for connections'),
  });
}

async function command(port: number, database: string, document: object) {
  const client = new MongoClient(`mongodb://127.0.0.1:${port}`, { directConnection: true });
  try {
    return await client.db(database).command(document);
  } finally {
    await client.close();
  }
}

const eventually = <Value>(read: () => Value) =>
  expect.poll(read, { timeout: 120_000, interval: 500 });
const expectCheck = (pack: PackOnMachine, name: string) =>
  eventually(() => pack.run().then(() => pack.verdicts.check(name)));

describe.runIf(hasPrograms(SERVER))('MongoDB', () => {
  test('metrics match the server, and replica set faults, a freeze and a crash are reported', async () => {
    const port = await freePort();
    await using server = await startMongod(
      port,
      '--replSet=test',
      '--oplogSize=10',
      '--maxConns=100',
    );
    using pack = await packOnMachine('mongodb', { port });
    await expectCheck(pack, 'replica-set').toMatch(
      /^critical: MongoDB replica set: no replset config/,
    );
    const own = { _id: 0, host: `127.0.0.1:${port}` };
    await command(port, 'admin', { replSetInitiate: { _id: 'test', members: [own] } });
    await eventually(() => command(port, 'admin', { hello: 1 })).toMatchObject({
      isWritablePrimary: true,
    });
    await expectCheck(pack, 'replica-set').toMatch(/^ok: .*replica set: this member is PRIMARY/);
    expect(await pack.verdicts.check('replication-sources')).toMatch(/member of replica set test/);
    expect(await pack.verdicts.groups()).toEqual(['mongodb']);
    expect(await pack.verdicts.check('connections')).toMatch(/^ok: \d+ of 100 /);

    await command(port, 'shop', { insert: 'orders', documents: [{}, {}, {}] });
    await eventually(() => pack.run().then(() => pack.value('dbstats.shop.objects'))).toBe(3);
    expect(pack.value('dbstats.shop.datasize')).toBe(
      (await command(port, 'shop', { dbStats: 1 })).dataSize,
    );
    expect(pack.value('cache_percent')).toBeGreaterThanOrEqual(0);

    const absent = { _id: 1, host: `127.0.0.1:${await freePort()}`, votes: 0, priority: 0 };
    await command(port, 'admin', {
      replSetReconfig: { _id: 'test', version: 2, members: [own, absent] },
      force: true,
    });
    await expectCheck(pack, 'replica-set').toMatch(/^warning: .*not reachable/);

    server.signal('SIGSTOP');
    await expectCheck(pack, 'availability').toMatch(/^critical: .*timed out/);
    await server.kill();
    await expectCheck(pack, 'availability').toMatch(/^critical: .*connection refused/);
  });

  test('a server that only returns errors is critical', async () => {
    const port = await freePort();
    await using _server = await startMongod(port, '--setParameter=enableTestCommands=1');
    const data = { failCommands: ['serverStatus'], errorCode: 14_031 };
    await command(port, 'admin', { configureFailPoint: 'failCommand', mode: 'alwaysOn', data });
    using pack = await packOnMachine('mongodb', { port });
    await pack.run();
    expect(await pack.verdicts.check('availability')).toMatch(/^critical: .*failCommand/);
  });

  test('a clusterMonitor user works over TLS, and passwords are never reported', async () => {
    using tls = await makeTlsFiles();
    writeFileSync(tls.key, `\n${readFileSync(tls.cert)}`, { flag: 'a' });
    const port = await freePort();
    await using _server = await startMongod(
      port,
      '--auth',
      '--tlsMode=allowTLS',
      `--tlsCertificateKeyFile=${tls.key}`,
      `--tlsCAFile=${tls.ca}`,
      '--tlsAllowConnectionsWithoutCertificates',
    );
    await command(port, 'admin', {
      createUser: 'monitor',
      pwd: 'c0rrect:@horse',
      roles: ['clusterMonitor'],
    });
    const right = {
      host: 'localhost',
      port,
      user: 'monitor',
      password: 'c0rrect:@horse',
      tls: true,
      tls_ca: tls.ca,
    };
    for (const [change, expected, reason = ''] of [
      [{}, /^ok/],
      [{ user: '' }, /^unknown/, 'Unauthorized'],
      [{ user: '', password: '' }, /^ok: .*need set-up/, 'Unauthorized'],
      [{ password: 'wr0ng-horse' }, /^unknown/, 'AuthenticationFailed'],
      [{ tls_ca: tls.otherCa }, /^unknown.*not trusted/],
      [{ host: `localhost:${port}/?tlsInsecure=true&appName=` }, /^unknown.*not a URL/],
    ] as const) {
      using pack = await packOnMachine('mongodb', { ...right, ...change });
      await expectCheck(pack, 'availability').toMatch(expected);
      expect((await pack.run()).reason).toContain(reason);
      expect(pack.everything()).not.toContain('horse');
    }
    await eventually(() => builtAgentPrints('mongodb', right)).toContain('dbstats.admin.datasize');
  });
});

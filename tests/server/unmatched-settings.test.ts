import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { readZoneFiles } from '@/agent/cluster/zone-files';
import { serverConfig } from '@/server/env';
import { refuseOriginPath } from '@/server/env-warnings';
import { DashboardFiles } from '@/server/metrics/dashboards/dashboard-files';
import {
  findUnmatchedOverrides,
  findUnmatchedSettings,
} from '@/server/packs/status/unmatched-settings';
import { admin, newPublicKey, startTestServer, type TestServer } from '../support/test-server';

test('a node filter on a monitor warns', async () => {
  await using server = await startTestServer();
  const api = server.as(admin);
  await api.monitors.save({ name: 'job', definition: { type: 'heartbeat', period: '1d' } });
  const matcher = { roles: ['web.shop'], checks: ['monitors.job'] };
  const { warnings } = await api.silences.create({ matcher, reason: 'work', duration: '1h' });
  expect(warnings).toContainEqual(expect.stringContaining('monitors.job belongs to no node'));
});

test('before the first node joins, only a name that is certainly wrong warns', async () => {
  await using server = await startTestServer();
  const override = (check: string) => ({ check, node: '', group: '', mount: '/data' });
  const warningsOf = (check: string) => findUnmatchedOverrides(server.database, [override(check)]);
  expect(await warningsOf('linux.disks')).toEqual([]);
  const text =
    'check_overrides:\n  type: strings\n  help: A\n  default: [disks mount=/data disk_warning=92, diskss enabled=false]\n';
  const files = [{ path: 'linux/parameters.yaml', text }];
  expect(await findUnmatchedSettings(server.database, 'global', files)).toEqual([
    'linux/parameters.yaml, entry 2: Check linux.diskss not found; did you mean linux.disks?',
  ]);
  const silenced = async (check: string) => {
    const silence = { matcher: { checks: [check] }, reason: 'work', duration: '1h' };
    return (await server.as(admin).silences.create(silence)).warnings;
  };
  expect(await silenced('linux.cpu')).toEqual([]);
  expect(await silenced('monitors.shop')).toEqual(['Check monitors.shop not found.']);
});

describe('selectors', () => {
  let server: TestServer;
  beforeAll(async () => {
    server = await startTestServer();
    const { prisma } = server.database;
    await prisma.node.createMany({
      data: ['db-1', 'twin', 'twin'].map((name, at) => ({
        ...{ id: `n${at}`, name, hostname: `${name}.example`, memberOf: ['db'] },
        ...{ publicKey: newPublicKey(), admissionAt: new Date() },
      })),
    });
    await prisma.nodeCheck.create({
      data: {
        ...{
          nodeId: 'n0',
          check: 'linux.disks',
          pack: 'linux',
          state: 'ok',
          rank: 5,
          since: new Date(),
        },
        ...{
          applies: true,
          reason: '',
          output: '',
          isFlapping: false,
          changePercent: 0,
          epoch: 'a',
          sequence: 1n,
        },
        items: [{ name: '/data' }, { name: 'cron.service' }],
      },
    });
  });
  afterAll(() => server[Symbol.asyncDispose]());
  const api = () => server.as(admin);
  const silence = (matcher: object) =>
    api().silences.create({ matcher, reason: 'work', startsMs: Date.now(), durationMs: 600_000 });
  const stored = async ({ id }) => (await api().silences.list()).find((one) => one.id === id);

  test.each(['n0', 'db-1', 'DB-1', 'db-1.example'])(
    'a silence and a route find the node %s',
    async (name) => {
      const matcher = { nodeIds: [name] };
      expect((await stored(await silence(matcher))).matcher.nodeIds).toEqual(['n0']);
      const { id } = await api().routes.save({
        name,
        matcher,
        steps: [],
      });
      expect((await api().routes.list()).find((one) => one.id === id).matcher.nodeIds).toEqual([
        'n0',
      ]);
    },
  );

  test.each([
    ['db-2', 'did you mean db-1'],
    ['twin', 'n1, n2'],
  ])('a silence for %s is refused', async (name, text) => {
    await expect(silence({ nodeIds: [name] })).rejects.toThrow(text);
  });

  test('a stored silence warns about an item that no check has, until it ends', async () => {
    const renamed = '/dev/da0s1a, mounted on: /data';
    const [current, outdated] = [
      await silence({ items: ['/data'] }),
      await silence({ items: ['cron', renamed] }),
    ];
    expect(await stored(current)).not.toHaveProperty('warnings');
    expect((await stored(outdated)).warnings).toEqual([`Item ${renamed} not found.`]);
    await api().silences.end({ id: outdated.id });
    const all = await api().silences.list({ all: true });
    expect(all.find(({ id }) => id === outdated.id)).not.toHaveProperty('warnings');
  });

  test('a silence accepts a duration and items as people type them', async () => {
    const matcher = {
      items: ['/data/', 'cron'],
      checks: ['linux.*', 'monitors.shop'],
      group: 'db',
    };
    const created = await api().silences.create({ matcher, reason: 'work', duration: '2h' });
    expect(created.warnings).toEqual(['Check monitors.shop not found.']);
    expect(await stored(created)).toMatchObject({
      state: 'active',
      durationMs: 7_200_000,
      matcher: { items: ['/data', 'cron.service'] },
    });
  });

  test.each([
    [{ checks: ['linux.disk'] }, 'did you mean linux.disks'],
    [{ group: 'database' }, 'No node is in database'],
    [{ items: ['/date'] }, 'did you mean /data'],
    [{ roles: ['web.shop'] }, 'Role web.shop not found'],
    [{ nodeIds: ['db-1'], checks: ['server.backup'] }, 'server.backup belongs to no node'],
    [{ nodeIds: ['db-1'], checks: ['linux.*', 'channels.*'] }, 'channels.* belongs to no node'],
    [{ group: 'db', checks: ['packs.rollback'] }, 'packs.rollback belongs to no node'],
    [{ group: 'db & !web', checks: ['patch.*'] }, 'patch.* belongs to no node'],
  ])('a silence for %j warns', async (matcher, text) => {
    expect((await silence(matcher)).warnings).toEqual([expect.stringContaining(text)]);
  });

  test.each([
    { checks: ['server.backup'] },
    { group: '!web', checks: ['server.backup'] },
    { nodeIds: ['db-1'], checks: ['rules.HighLoad', 'packs.*'] },
  ])('a silence for %j can match, and does not warn', async (matcher) => {
    expect((await silence(matcher)).warnings).toEqual([]);
  });

  test('deployed overrides and watches that match nothing are listed', async () => {
    const lines = ['node=db-1 mount=/data/', 'node=db-9', 'group=dbs', 'mount=/data/log'].map(
      (one) => `disks ${one} disk_warning=1`,
    );
    const changes = [
      {
        path: 'linux/parameters.yaml',
        text: JSON.stringify({
          check_overrides: {
            type: 'strings',
            help: 'A.',
            default: [...lines, 'disk enabled=false'],
          },
        }),
      },
      { path: 'linux/watches/a.yaml', text: 'summary: A\nnodes: [web-1]\nrunning: { units: [a] }' },
    ];
    await api().packs.push({
      scope: 'global',
      base: 0,
      reason: 'test',
      changes,
      skipValidation: true,
    });
    expect(await api().packs.unmatched({ scope: 'global' })).toEqual(
      [
        'entry 2: Node db-9',
        'entry 3: No node',
        'entry 4: Item /data/log',
        'entry 5: Check linux.disk',
        'a.yaml: Node web-1',
      ].map((text) => expect.stringContaining(text)),
    );
  });
});

function folderWith(...paths: string[]) {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-files-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const path of paths.map((one) => join(directory, one))) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, 'name: lan\nsub_zones: [a]');
  }
  return directory;
}

test('a dashboard can be a .yml file', () => {
  const files = new DashboardFiles(
    folderWith('dashboards/shop.yml', 'dashboards/.git/HEAD', 'dashboards/README.md'),
  );
  expect(files.names()).toEqual(['shop']);
  expect([files.read('shop').text, files.ignored()]).toEqual(['name: lan\nsub_zones: [a]', []]);
  files.remove('shop');
  expect(files.names()).toEqual([]);
});

test.each([
  'My Shop.yaml',
  'grafana.json',
  'web.YAML',
  'team/web.yaml',
  'shop.yml',
  'web.yaml.txt',
])('the dashboard file %s is reported as ignored', (name) => {
  const files = new DashboardFiles(folderWith('dashboards/shop.yaml', `dashboards/${name}`));
  expect(files.ignored()).toEqual([expect.stringContaining(name.split('/')[0])]);
});

test('a zone file accepts sub_zones, and one of another type is reported', () => {
  expect(readZoneFiles(folderWith('lan.yml', 'wan.json'))).toEqual({
    places: [
      { name: 'lan', parent: null },
      { name: 'a', parent: 'lan' },
    ],
    faults: [expect.stringContaining('wan.json')],
  });
});

test('an origin with a path stops a new server, but not an upgraded one', () => {
  const { warnings } = serverConfig({ OPSBRO_ORIGIN: 'https://example.org/opsbro/' });
  expect(() => refuseOriginPath(warnings, folderWith())).toThrow('OPSBRO_ORIGIN');
  expect(() => refuseOriginPath(warnings, folderWith('server/keys/a'))).not.toThrow();
});

test('a port out of range is refused', () => {
  expect(() => serverConfig({ OPSBRO_FORWARD_GRAPHITE: 'carbon:70000' })).toThrow('GRAPHITE');
});

test.each([
  ['OPSBRO_ORIGIN', 'https://user:hush@example.org/'],
  ['OPSBRO_ORIGIN', 'https://example.org/?a=hush'],
  ['OPSBRO_ORGIN', 'hush'],
  ['OPSBRO_KEEP_ROLLUPS', '9d'],
  ['OPSBRO_DATABASE_URL', 'postgres://hush'],
  ['OPSBRO_FORWARD_WRITE_AUTHORIZATION_FILE', '/a'],
])('%s=%s gives a warning without the value', (name, value) => {
  const { warnings } = serverConfig({ [name]: value, OPSBRO_NAME: 'web-1' });
  expect(warnings).toEqual([expect.stringContaining(name)]);
  expect(warnings[0]).not.toContain('hush');
});

test('host names may be separated by spaces, and the log level may be upper-case', () => {
  expect(
    serverConfig({ OPSBRO_NAMES: 'a.example B.example, c', OPSBRO_LOG_LEVEL: 'DEBUG' }),
  ).toMatchObject({ names: ['a.example', 'b.example', 'c'], logLevel: 'debug' });
});

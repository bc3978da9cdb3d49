import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { DashboardDescriptor } from '@/common/metrics/dashboard';
import { CustomDashboards } from '@/server/metrics/dashboards/custom-dashboards';
import { FakeClock } from '../../../support/fake-clock';
import {
  actorFor,
  admin,
  startTestServer,
  type TestServer,
  viewer,
} from '../../../support/test-server';
import { addDocument } from '../../fleet/groups/reported-documents';
import { addNodes } from '../../fleet/nodes/fleet';

const clock = new FakeClock(Date.now());
const PANEL = { title: 'Load', help: '', unit: null, group: '', targets: ['*.loadaverage.load1'] };
let server: TestServer;

const card = (id: string, group: string): DashboardDescriptor => ({
  ...{ id, name: id, pack: id, level: 'core', path: `/packs/${id}.yaml`, title: id, group },
  ...{ leftOut: [] },
  panels: [
    {
      ...{ title: 'One', help: '', kind: 'line', unit: null },
      series: [{ metric: 'redis.clients', labels: {}, name: '' }],
    },
  ],
});

beforeAll(async () => {
  server = await startTestServer({ clock });
  await addNodes(
    server,
    [
      { id: 'a', ageMs: 2_000 },
      { id: 'b', ageMs: 1_000 },
    ],
    clock.wallMs(),
  );
  await server.database.query(`UPDATE "Node" SET "memberOf" = '{redis}' WHERE id = 'a'`);
  for (const node of ['a', 'b']) {
    for (const [id, group] of [
      ['redis.redis', 'redis'],
      ['system.system', ''],
    ] as const) {
      await addDocument(server, node, ['dashboard', id], card(id, group));
    }
  }
});
afterAll(() => server[Symbol.asyncDispose]());

describe('dashboards of packs', () => {
  test('are listed once, with their matching nodes', async () => {
    const { dashboards } = await server.as(viewer).dashboards.list();
    expect(dashboards.map(({ id, nodeCount }) => [id, nodeCount])).toEqual([
      ['redis.redis', 1],
      ['system.system', 2],
    ]);
  });

  test('are shown on nodes in their group', async () => {
    const idsOn = async (nodeId: string) =>
      (await server.as(viewer).dashboards.ofNode({ nodeId })).map(({ id }) => id);
    expect(await idsOn('a')).toEqual(['redis.redis', 'system.system']);
    expect(await idsOn('b')).toEqual(['system.system']);
  });

  test('open on the matching node that reported last', async () => {
    const { dashboards } = server.as(viewer);
    expect(await dashboards.get({ id: 'redis.redis' })).toMatchObject({ nodeId: 'a', text: null });
    expect(await dashboards.get({ id: 'system.system' })).toMatchObject({ nodeId: 'b' });
    await expect(dashboards.get({ id: 'no.such' })).rejects.toThrow('Dashboard no.such not found.');
  });
});

describe('custom dashboards', () => {
  const fileOf = (name: string) => join(server.directory, 'dashboards', `${name}.yaml`);

  beforeAll(() => void mkdirSync(join(server.directory, 'dashboards')));

  test('are created with a panel, extended without losing comments and deleted', async () => {
    const { dashboards } = server.as(admin);
    await dashboards.addPanel({ name: 'shop', panel: PANEL });
    writeFileSync(fileOf('shop'), `# ours\n${(await dashboards.get({ id: 'shop' })).text}`);
    await dashboards.addPanel({ name: 'shop', panel: { ...PANEL, title: 'More' } });
    const { panels, text } = await dashboards.get({ id: 'shop' });
    expect(panels.map(({ title }) => title)).toEqual(['Load', 'More']);
    expect(text).toMatch(/^# ours\n/);
    await dashboards.remove({ name: 'shop' });
    expect(existsSync(fileOf('shop'))).toBe(false);
    await expect(dashboards.get({ id: 'shop' })).rejects.toThrow('not found');
  });

  test('are shared with another server, and the latest edit of a file or the database applies', async () => {
    const { dashboards } = server.as(admin);
    const { database, services } = server;
    const other = new CustomDashboards({
      database,
      audit: services.audit,
      directory: join(server.directory, 'other'),
    });
    const textOf = (title: string) => `title: ${title}\npanels: []\n`;
    const titles = async () => [
      (await dashboards.get({ id: 'sales' })).title,
      (await other.find('sales'))?.title,
    ];
    writeFileSync(fileOf('sales'), textOf('File'));
    expect(await titles()).toEqual(['File', undefined]);
    await dashboards.save({ name: 'sales', text: textOf('First') });
    expect(await titles()).toEqual(['First', 'First']);
    await other.save('sales', textOf('Second'), actorFor(admin, clock));
    expect(await titles()).toEqual(['Second', 'Second']);
    writeFileSync(fileOf('sales'), textOf('Git'));
    expect(await titles()).toEqual(['Git', 'Second']);
  });

  test('in a .yml file are replaced by an edit, and deleted with the file', async () => {
    const { dashboards } = server.as(admin);
    const file = fileOf('short').replace(/yaml$/, 'yml');
    writeFileSync(file, 'title: File\npanels: []\n');
    await dashboards.save({ name: 'short', text: 'title: Edited\npanels: []\n' });
    expect((await dashboards.get({ id: 'short' })).title).toBe('Edited');
    await dashboards.remove({ name: 'short' });
    expect(existsSync(file)).toBe(false);
  });

  test('keep all panels that are added at the same time', async () => {
    const { dashboards } = server.as(admin);
    await Promise.all([1, 2, 3].map(() => dashboards.addPanel({ name: 'busy', panel: PANEL })));
    expect((await dashboards.get({ id: 'busy' })).panels).toHaveLength(3);
  });

  test('reject invalid content with its line and keep the previous version', async () => {
    const { dashboards } = server.as(admin);
    const good = 'title: Good\npanels:\n  - title: One\n    series: [{ metric: memory.used }]\n';
    await dashboards.save({ name: 'good', text: good });
    const refused = (text: string) => expect(dashboards.save({ name: 'good', text })).rejects;
    await refused(good.replace('series', 'serie')).toThrow(/^Line 4: .*a panel has no serie/);
    await refused('title: [').toThrow(/^Line /);
    await refused(`${good}if_group: "a &"`).toThrow('expected');
    expect((await dashboards.get({ id: 'good' })).text).toBe(good);
  });

  test('report errors from external edits and can be fixed', async () => {
    const { dashboards } = server.as(admin);
    await dashboards.save({ name: 'broken', text: 'title: T\npanels: []\n' });
    writeFileSync(fileOf('broken'), 'panels: 1\n');
    expect((await dashboards.list()).faults).toEqual([
      expect.stringContaining('broken.yaml: Line 1'),
    ]);
    expect(await dashboards.get({ id: 'broken' })).toMatchObject({
      panels: [],
      text: 'panels: 1\n',
    });
  });

  test('cannot have a path as their name', async () => {
    const text = 'title: T\npanels: []\n';
    await expect(server.as(admin).dashboards.save({ name: '../x', text })).rejects.toThrow();
  });
});

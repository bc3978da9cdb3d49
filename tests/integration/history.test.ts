import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { type HistoryFilter, type HistoryPage, mergeEntries } from '@/common/admin/history-entry';
import type { ThresholdEdit } from '@/common/monitoring/threshold';
import { admin, startTestServer, type TestServer, viewer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 60_000, interval: 200 };
const TEST_MS = 180_000;
const scope = 'global';

let server: TestServer;
let fleet: SmallFleet;
let nodeId: string;

beforeAll(async () => {
  server = await startTestServer();
  fleet = new SmallFleet(server);
  nodeId = await fleet.add('web-1');
  await api().zones.create({ name: 'lyon', note: '', parent: null });
  for (const name of ['size', 'other'])
    await api().packs.createCheck({
      kind: 'node',
      name,
      summary: name,
      direction: 'above',
      critical: 1e15,
      path: ['memory', 'phys_used'],
    });
  await vi.waitUntil(() => hasCheck('custom.size'), WAIT);
}, TEST_MS);

afterAll(async () => {
  await fleet?.[Symbol.asyncDispose]();
  await server?.[Symbol.asyncDispose]();
});

const api = () => server.as({ ...admin, grants: ['enforce'] });
const hasCheck = async (check: string) =>
  (await api().checks.onNode({ nodeId })).some((row) => row.check === check);
const entries = async (filter: HistoryFilter) =>
  (await server.as(viewer).history.entries(filter)).entries;
const revisions = async (filter: HistoryFilter) =>
  (await entries(filter)).flatMap(({ revision }) => revision ?? []);
const files = async (of = scope) => (await api().packs.files({ scope: of })).files;

/** Makes a change, finds it in the check's history, and undoes it. */
async function expectUndone(
  check: string,
  change: () => Promise<unknown>,
  of = scope,
): Promise<void> {
  const before = await files(of);
  await change();
  const { revision: number } = await api().packs.files({ scope: of });
  expect(await files(of)).not.toEqual(before);
  expect((await revisions({ check }))[0]).toMatchObject({ scope: of, number, author: admin.name });
  expect(await revisions({ check: 'custom.other' })).toHaveLength(1);
  const { base, changes } = await api().packs.draftUndo({ scope: of, revision: number });
  await api().packs.push({ scope: of, base, changes: [...changes], reason: 'Undo' });
  expect(await files(of)).toEqual(before);
}

test(
  'every edit of a threshold is in the history of its check, and can be undone',
  async () => {
    const check = 'custom.size';
    const set =
      (level: Partial<ThresholdEdit['scope']>, enabled: boolean | null = null) =>
      () =>
        api().packs.setThresholds({ check, scope: level, values: { size_critical: 88 }, enabled });
    await expectUndone(check, set({}));
    await expectUndone(check, set({ group: 'linux' }));
    await expectUndone(check, set({ nodeId }, false));
    await expectUndone(check, set({ zone: 'lyon' }), 'zone:lyon');
    for (const level of [scope, 'group:linux', `node:${nodeId}`])
      await expectUndone(check, async () => {
        const edit = { does: 'set' as const, pack: 'custom', values: ['size_critical=87'] };
        const { base, changes } = await api().packs.edit({ scope: level, edit });
        await api().packs.push({ scope, base, changes: [...changes], reason: 'Set parameters' });
      });
  },
  TEST_MS,
);

test(
  'so are the checks, query alerts, watches and monitors that forms create',
  async () => {
    const limits = { name: 'own', summary: 'Own', direction: 'above', critical: 1e15 } as const;
    await expectUndone('custom.own', () =>
      api().packs.createCheck({ ...limits, kind: 'node', path: ['memory', 'phys_used'] }),
    );
    await expectUndone('rules.own', () =>
      api().packs.createCheck({ ...limits, kind: 'query', query: 'sum(up)' }),
    );
    await expectUndone('custom.ssh', () =>
      api().packs.saveWatch({
        name: 'ssh',
        definition: { summary: 'SSH', running: { processes: ['node'] } },
      }),
    );
    await expectUndone('monitors.job', () =>
      api().monitors.save({ name: 'job', definition: { type: 'heartbeat', period: '1h' } }),
    );
  },
  TEST_MS,
);

test(
  "an alert's events are one entry, in the history of its node, check and service",
  async () => {
    const push = async (condition: string) => {
      const changes = Object.entries({
        'shop/pack.yaml': 'name: shop\nversion: 1.0.0\nsummary: Shop\n',
        'shop/checks/up.yaml': `summary: Up\ninterval: 1s\nattempts: 1\ncritical_if: ${condition}\n`,
        'shop/roles/store.yaml': `summary: Store\nname: store\nhealthy_if: "{{checks.shop.up.state}} == 'ok'"\n`,
      }).map(([path, text]) => ({ path, text }));
      const { revision: base } = await api().packs.files({ scope });
      return (await api().packs.push({ scope, base, changes, reason: condition })).revision;
    };
    const alerts = async (filter: HistoryFilter) =>
      (await entries(filter)).filter(({ incident }) => incident !== null);
    const check = 'shop.up';
    const first = await push('2 > 1');
    await expect.poll(() => alerts({ check }), WAIT).toHaveLength(1);
    const second = await push('1 > 2');
    await expect
      .poll(async () => (await alerts({ check }))[0]?.incident?.closedMs, WAIT)
      .toBeTypeOf('number');
    const [entry] = await alerts({ check });
    expect(entry?.events.map(({ sentence }) => sentence).sort()).toEqual([
      expect.stringMatching(/^Alert \d+ opened: /),
      expect.stringMatching(/^Alert \d+ resolved: /),
      expect.stringMatching(/^The check shop\.up became critical on web-1/),
      expect.stringMatching(/^The check shop\.up recovered on web-1/),
    ]);
    for (const filter of [{ nodeId }, { service: 'store' }, { query: 'SHOP.UP' }])
      expect((await alerts(filter)).map(({ key }) => key)).toContain(entry?.key);
    expect((await revisions({ service: 'store' })).map(({ number }) => number)).toEqual([
      second,
      first,
    ]);
    expect(await entries({ service: 'none' })).toEqual([]);
  },
  TEST_MS,
);

test('pages omit no event, and the lane counts all of them', async () => {
  const untilMs = Date.now();
  const pages: HistoryPage[] = [];
  do {
    const before = pages.at(-1)?.next ?? undefined;
    pages.push(await api().history.entries({ untilMs, before, limit: 3 }));
  } while (pages.at(-1)?.next !== null);
  const ids = (await api().timeline.list({ untilMs, limit: 200 })).map(({ id }) => id);
  const listed = mergeEntries(pages).flatMap(({ events }) => events.map(({ id }) => id));
  expect(listed.sort()).toEqual(ids.sort());
  expect(pages[0]?.lane?.cells.reduce((sum, { count }) => sum + count, 0)).toBe(ids.length);
});

test('events of earlier releases, which have no subject, are filtered and grouped too', async () => {
  const keys = async () =>
    Promise.all(
      [{ check: 'shop.up' }, { check: 'custom.size' }].map(async (filter) =>
        (await entries(filter)).map(({ key, events }) => [key, events.length]),
      ),
    );
  const before = await keys();
  await server.database.query(`UPDATE "TimelineEntry" SET subject = '', summary = '', detail = ''`);
  expect(await keys()).toEqual(before);
});

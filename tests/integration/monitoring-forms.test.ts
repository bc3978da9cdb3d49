import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { expireProcesses, sampleProcesses } from '@/server/history/process-store';
import { admin, startTestServer, type TestServer, viewer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 60_000, interval: 200 };
const TEST_MS = 180_000;

let server: TestServer;
let fleet: SmallFleet;
let nodeIds: [string, string];
let status = 200;
let port = 0;
const target = createServer((_, response) => response.writeHead(status).end('ready'));

beforeAll(async () => {
  await once(target.listen(0, '127.0.0.1'), 'listening');
  ({ port } = target.address() as AddressInfo);
  server = await startTestServer();
  fleet = new SmallFleet(server);
  nodeIds = [await fleet.add('web-1'), await fleet.add('web-2')];
}, TEST_MS);

afterAll(async () => {
  target.close();
  await fleet?.[Symbol.asyncDispose]();
  await server?.[Symbol.asyncDispose]();
});

const api = () => server.as(admin);
const monitor = async (name: string) =>
  (await api().monitors.list()).find((one) => one.name === name);
const stateOf = async (name: string) => (await monitor(name))?.status?.state;
const incidents = async () => (await api().alerts.list({})).rows.map(({ check }) => check);
const checkOn = async (nodeId: string, check: string) =>
  (await api().checks.onNode({ nodeId })).find((row) => row.check === check);

test(
  'a monitor alerts on an outage, and the status page shows it without internal details',
  async () => {
    const definition = {
      type: 'http',
      target: `http://127.0.0.1:${port}/`,
      interval: '5s',
      probes: 2,
      quorum: 2,
    } as const;
    await expect
      .poll(
        async () => (await api().monitors.test({ definition })).nodes.map(({ state }) => state),
        { ...WAIT, interval: 2_500 },
      )
      .toEqual(['ok', 'ok']);
    await api().monitors.save({ name: 'shop', definition });
    await expect(api().monitors.save({ name: 'shop', definition })).rejects.toThrow(
      /already exists/,
    );
    await expect.poll(() => stateOf('shop'), WAIT).toBe('ok');

    expect(await server.services.statusPage.show()).toBeNull();
    await api().statusPage.save({
      isEnabled: true,
      components: [{ kind: 'monitor', id: 'shop', label: 'Store' }],
    });
    status = 503;
    await expect.poll(incidents, WAIT).toContain('monitors.shop');
    await expect
      .poll(() => server.services.statusPage.show(), WAIT)
      .toMatchObject({
        components: [{ label: 'Store', state: 'critical' }],
        incidents: [{ label: 'Store', endMs: null }],
      });
    await api().silences.create({
      kind: 'maintenance',
      matcher: { checks: ['monitors.shop'] },
      reason: 'secret plan',
      startsMs: Date.now(),
      durationMs: 600_000,
    });
    await expect
      .poll(() => server.services.statusPage.show(), WAIT)
      .toMatchObject({
        components: [{ state: 'maintenance' }],
        maintenance: [{ label: 'Store' }],
      });
    expect(JSON.stringify(await server.services.statusPage.show())).not.toMatch(
      /127\.0|web-|shop|secret|HTTP/,
    );

    await api().monitors.remove({ name: 'shop' });
    await expect.poll(incidents, WAIT).not.toContain('monitors.shop');
  },
  TEST_MS,
);

test(
  'TCP and DNS probes report closed ports, and a node without a result is never OK',
  async () => {
    const run = (
      definition: Parameters<ReturnType<typeof api>['monitors']['test']>[0]['definition'],
    ) => api().monitors.test({ definition });
    const closed = createServer();
    await once(closed.listen(0, '127.0.0.1'), 'listening');
    const address = `127.0.0.1:${(closed.address() as AddressInfo).port}`;
    expect(await run({ type: 'tcp', target: address })).toMatchObject({ state: 'ok' });
    await once(closed.close(), 'close');
    expect(await run({ type: 'tcp', target: address })).toMatchObject({ state: 'critical' });
    expect(
      await run({ type: 'dns', target: 'shop.example', server: address, timeout: '1s' }),
    ).toMatchObject({ state: 'critical' });
    expect(await run({ type: 'tcp', target: address, nodes: ['gone'] })).toMatchObject({
      state: 'unknown',
    });
    expect(await run({ type: 'tcp', target: address, group: 'nobody' })).toMatchObject({
      state: 'unknown',
    });
  },
  TEST_MS,
);

test(
  'a heartbeat is critical when it is late or reports a failure, and viewers cannot see its URL',
  async () => {
    await api().monitors.save({
      name: 'backup',
      definition: { type: 'heartbeat', period: '1s', grace: '0s' },
    });
    await expect.poll(incidents, WAIT).toContain('monitors.backup');
    await api().monitors.save({
      name: 'backup',
      replace: true,
      definition: { type: 'heartbeat', period: '1h' },
    });
    const token = (await monitor('backup'))?.heartbeatUrl?.split('/').at(-1) ?? '';
    expect(await server.services.monitors.receiveHeartbeat(token, false)).toBe(true);
    await expect.poll(() => stateOf('backup'), WAIT).toBe('ok');
    await server.services.monitors.receiveHeartbeat(token, true);
    await expect.poll(() => stateOf('backup'), WAIT).toBe('critical');
    expect(await server.services.monitors.receiveHeartbeat('x'.repeat(32), false)).toBe(false);
    expect(JSON.stringify(await server.as(viewer).monitors.list())).not.toContain(token);
  },
  TEST_MS,
);

test(
  'the most specific threshold wins, and a check can be disabled and enabled',
  async () => {
    const [first, second] = nodeIds;
    const check = 'custom.disk-size';
    const state = (nodeId: string) => async () => {
      await api()
        .checks.run({ nodeId, check })
        .catch(() => undefined);
      const row = await checkOn(nodeId, check);
      return row?.applies === false ? row.reason : row?.state;
    };
    await api().packs.createCheck({
      kind: 'node',
      name: 'disk-size',
      summary: 'Disk size',
      path: ['diskusage', '*', 'total'],
      direction: 'above',
      critical: 1e12,
    });
    await expect.poll(state(first), WAIT).toBe('ok');
    const set = (scope: object, values: Record<string, number>, enabled: boolean | null = null) =>
      api().packs.setThresholds({ check, scope, values, enabled });

    await set({ nodeId: first }, { disk_size_critical: -1 });
    await expect.poll(state(first), WAIT).toBe('critical');
    await expect.poll(state(second), WAIT).toBe('ok');
    const levels = async (nodeId: string) =>
      (await api().checks.thresholds({ check, nodeId })).levels
        .filter(({ applies }) => applies)
        .map(({ label }) => label);
    expect(await levels(first)).toEqual(['All nodes', 'Node web-1']);
    expect(await levels(second)).toEqual(['All nodes']);

    // A name edits the entry that was saved with the ID.
    await set({ nodeId: 'web-1' }, {});
    expect(await levels('web-1')).toEqual(['All nodes']);
    await set({ nodeId: 'web-1' }, { disk_size_critical: -1 });
    expect(await levels(first)).toEqual(['All nodes', 'Node web-1']);
    await expect(set({ nodeId: 'web-9' }, {}, false)).rejects.toThrow('Node web-9 not found.');

    const rows = () => api().metrics.rows({ nodeId: second });
    await expect
      .poll(async () => (await rows()).map(({ metric }) => metric), WAIT)
      .toContain('diskusage.total');
    const mount = (await rows()).find(({ metric }) => metric === 'diskusage.total')?.labels.mount;
    await set({ mount }, { disk_size_critical: -1 });
    await expect.poll(state(second), WAIT).toBe('critical');
    expect((await checkOn(second, check))?.output).toContain(`${mount}: diskusage.*.total is`);
    await set({ mount }, {});

    await set({ zone: 'default' }, {}, false);
    await expect.poll(state(first), WAIT).toBe('disabled by an override');
    await set({ nodeId: second }, {}, true);
    await expect.poll(state(second), WAIT).toBe('ok');
    await expect(set({}, { other: 1 })).rejects.toThrow(/other is not a threshold/);
    await api().packs.removeCheck({ kind: 'node', name: 'disk-size' });
    await expect.poll(() => checkOn(second, check), WAIT).toBeUndefined();
  },
  TEST_MS,
);

test(
  'a query alert opens an incident, and an invalid query is refused',
  async () => {
    const alert = {
      kind: 'query',
      name: 'fleet',
      summary: 'Fleet',
      direction: 'above',
      warning: 1,
      critical: 5,
    } as const;
    await expect(api().packs.createCheck({ ...alert, query: 'sum(' })).rejects.toThrow(
      /Invalid query/,
    );
    await api().packs.createCheck({ ...alert, query: 'vector(3)' });
    await expect
      .poll(async () => (await api().alerts.list({ check: 'rules.fleet' })).rows, WAIT)
      .toMatchObject([{ severity: 'warning' }]);
  },
  TEST_MS,
);

test(
  'the inventory groups nodes by version, and process samples are thinned out',
  async () => {
    await fleet[Symbol.asyncDispose]();
    const nowMs = Date.now();
    const setFacts = (nodeId: string, collector: string, facts: object, atMs = nowMs) =>
      server.database.query(
        `INSERT INTO "NodeCollector" ("nodeId", collector, status, state, "statusAt", facts, "factsAt")
       VALUES ($1, $2, '{}', 'ok', $4, $3::jsonb, $4)
       ON CONFLICT ("nodeId", collector) DO UPDATE SET facts = excluded.facts, "factsAt" = $4`,
        [nodeId, collector, JSON.stringify(facts), new Date(atMs)],
      );
    const [first, second] = nodeIds;
    await server.database.query('DELETE FROM "NodeCollector"');
    await setFacts(first, 'packages', { installed: ['curl 8.1', 'openssl 3.0'] });
    expect(await api().inventory.list({ kind: 'packages' })).toMatchObject({
      total: 2,
      missing: 1,
    });
    await setFacts(second, 'packages', { installed: ['curl 8.1', 'openssl 3.2'] });
    expect((await api().inventory.list({ kind: 'packages', query: 'OpenSSL' })).rows).toMatchObject(
      [
        { detail: '3.0', nodeIds: [first] },
        { detail: '3.2', nodeIds: [second] },
      ],
    );

    const startMs = Math.floor(nowMs / 900_000) * 900_000 - 6 * 3_600_000;
    for (const minute of [0, 1]) {
      await setFacts(first, 'processes', { minute }, startMs + minute * 60_000);
      await sampleProcesses(server.database, startMs + minute * 60_000);
    }
    const past = (atMs: number) => api().past.processes({ nodeId: first, atMs });
    expect(await past(startMs + 70_000)).toMatchObject({ facts: { minute: 1 } });
    await expireProcesses(server.database, nowMs);
    expect(await past(startMs + 70_000)).toMatchObject({ facts: { minute: 0 } });
    expect(await past(startMs + 3_600_000)).toBeNull();
  },
  TEST_MS,
);

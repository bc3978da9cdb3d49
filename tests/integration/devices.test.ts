import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { alertRoute, channelTerms } from '@/common/alerting/alert-route';
import { systemClock } from '@/common/node/system-clock';
import { findTargets } from '@/server/fleet/exec/target-queries';
import {
  COMMUNITY,
  hasSnmpTools,
  operStatus,
  type SnmpAgent,
  startSwitch,
} from '../support/snmp-agents';
import { admin, startTestServer, type TestServer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 90_000, interval: 200 };
const credentials = { version: '2c', community: COMMUNITY } as const;
const VOLUME = ['3.1 octet_str /data', '4.1 integer 4096', '5.1 integer 100', '6.1 integer 50'].map(
  (line) => `1.3.6.1.2.1.25.2.3.1.${line}`,
);

describe.skipIf(!hasSnmpTools)('an SNMP device', { timeout: 180_000 }, () => {
  let server: TestServer;
  let fleet: SmallFleet;
  let device: SnmpAgent;
  let nodeId: string;
  let skippedMs = 0;
  const members = new Map<string, Awaited<ReturnType<SmallFleet['join']>>>();
  const titles: string[] = [];
  const hook = createServer(async (request, response) => {
    const { data } = await json(request);
    titles.push(...data.incidents.map(({ title }) => title));
    response.end();
  });
  const api = () => server.as(admin);
  const detail = () => api().devices.get({ nodeId });
  /** Any change of the settings starts a poll. */
  const pollNow = () => api().devices.watchPorts({ nodeId, ports: ['Gi2'], watched: false });
  const notified = (title: string) => expect.poll(() => titles, WAIT).toContain(title);
  const nodeAlert = async () => {
    const { rows } = await server.database.query(
      `SELECT severity FROM "AlertMember" WHERE key = $1 ORDER BY "incidentId" DESC`,
      [`node:${nodeId}`],
    );
    return rows[0]?.severity;
  };

  beforeAll(async () => {
    await once(hook.listen(0, '127.0.0.1'), 'listening');
    device = await startSwitch(['Gi1', 'Gi2'], VOLUME);
    // Shortens the intervals, and the grace period for nodes after a start.
    const clock = { ...systemClock, nowMs: () => 3 * systemClock.nowMs() + skippedMs };
    server = await startTestServer({ clock });
    fleet = new SmallFleet(server);
    for (const name of ['web-1', 'web-2']) members.set(name, await fleet.join(name));
    const values = { address: `http://127.0.0.1:${hook.address().port}` };
    const terms = channelTerms.parse({});
    const { id } = await api().channels.save({ name: 'ops', kind: 'webhook', values, terms });
    const steps = [{ afterMs: 0, channelIds: [id] }];
    const matcher = { group: 'snmp' };
    await api().routes.save(
      alertRoute.parse({ name: 'all', matcher, steps, gatherMs: 0, intervalMs: 10_000 }),
    );
  });

  afterAll(async () => {
    hook.close();
    await fleet?.[Symbol.asyncDispose]();
    await server?.[Symbol.asyncDispose]();
    await device?.[Symbol.asyncDispose]();
  });

  test('is tested, saved and polled, and appears like a node', async () => {
    await expect.poll(async () => (await api().nodes.overview()).counts.live, WAIT).toBe(2);
    const settings = { address: device.address, credentials, intervalSeconds: 10 };
    expect(await api().devices.test(settings)).toMatchObject({ reading: { name: 'switch-1' } });
    expect(await api().devices.list()).toEqual([]);
    ({ nodeId } = await api().devices.save({ ...settings, name: 'switch-1', groups: ['paris'] }));
    await expect.poll(detail, WAIT).toMatchObject({
      state: 'live',
      ports: ['Gi1', 'Gi2'].map((name) => ({ name, status: 'up', speedMbps: 1_000 })),
    });
    const { nodes, counts } = await api().nodes.overview();
    expect(counts.live).toBe(3);
    expect(nodes.find(({ id }) => id === nodeId)).toMatchObject({
      memberOf: ['paris', 'snmp'],
      checks: { ok: 2 },
    });
    expect(JSON.stringify(await api().search.find({ query: 'switch' }))).toContain(nodeId);
    expect(await server.services.metrics.rows(nodeId)).toContainEqual(
      expect.objectContaining({ metric: 'snmp.port_up', labels: { port: 'Gi1' } }),
    );
    await expect(api().devices.save({ ...settings, name: 'Switch-1' })).rejects.toThrow('exists');
  });

  test('keeps its community out of every table, response and log', async () => {
    expect(JSON.stringify([await detail(), fleet.log])).not.toContain(COMMUNITY);
    const tables = await server.database.query(
      'SELECT tablename FROM pg_tables WHERE schemaname = current_schema()',
    );
    expect(tables.rows).toContainEqual({ tablename: 'Device' });
    for (const { tablename } of tables.rows) {
      const { rows } = await server.database.query(
        `SELECT 1 FROM "${tablename}" one WHERE one::text ~ $1`,
        [`${COMMUNITY}|${Buffer.from(COMMUNITY).toString('hex')}`],
      );
      expect(rows, tablename).toEqual([]);
    }
  });

  test('is listed, like the channel, among the secrets of a node that is retired', async () => {
    const previews = [...members.values()].map(({ uplink: { nodeId: id } }) =>
      api().nodes.previewRetirement({ nodeId: id }),
    );
    expect((await Promise.all(previews)).flatMap(({ secrets }) => secrets)).toEqual(
      expect.arrayContaining([
        { kind: 'device', name: device.address },
        { kind: 'channel', name: 'ops' },
      ]),
    );
  });

  test('does not send its stored community to another address or node', async () => {
    for (const change of [{ address: '127.0.0.1:9' }, { nodes: ['web-1'] }, { group: 'dmz' }]) {
      const input = { nodeId, address: device.address, ...change };
      await expect(api().devices.test(input)).rejects.toThrow('Enter the credentials again');
      await expect(api().devices.save(input)).rejects.toThrow('Enter the credentials again');
    }
  });

  test("is refused with a node's name, or with a polling group that has no agent", async () => {
    const input = { address: '127.0.0.1:9', credentials };
    const [agent] = (await api().nodes.list({ agentsOnly: true })).rows;
    await expect(api().devices.save({ ...input, name: agent.name })).rejects.toThrow('exists');
    await expect(api().devices.save({ ...input, group: 'none' })).rejects.toThrow('polling group');
  });

  test('is skipped by features that need an agent', async () => {
    const { admission, requests } = server.services;
    const actor = { user: admin };
    await expect(requests.ask(nodeId, { ask: 'presence' })).rejects.toThrow('has no agent');
    await expect(admission.askNewKey(nodeId, actor)).rejects.toThrow('has no agent');
    await expect(admission.revoke(nodeId, actor)).rejects.toThrow('has no agent');
    await expect(
      api().devices.save({ address: '127.0.0.1:9', credentials, nodes: ['switch-1'] }),
    ).rejects.toThrow('Polling node switch-1 not found');
    expect(await findTargets(server.database, [nodeId])).toEqual([]);
    expect(JSON.stringify(await api().membership.topology())).not.toContain(nodeId);
    expect((await api().nodes.list({ agentsOnly: true })).total).toBe(2);
    const edit = { nodeId, displayName: '', groups: [], collectorIntervalsMs: {} };
    expect(await api().nodes.edit(edit)).toMatchObject({ desiredRevision: 0, memberOf: ['snmp'] });
  });

  test('is never polled by an agent that lacks the capability', async () => {
    const key = new Uint8Array(32).fill(7);
    await server.services.nodes.enrol({ id: 'old', hostname: 'old-1', publicKey: key });
    await server.database.query(`UPDATE "Node" SET capabilities = '["monitors"]' WHERE id = 'old'`);
    const input = { address: device.address, credentials };
    expect(await api().devices.test({ ...input, nodes: ['old-1'] })).toMatchObject({
      outcome: 'no-poller',
      error: expect.stringContaining('does not support SNMP devices'),
    });
    expect(await api().devices.test({ ...input, nodes: ['old-1', 'web-1'] })).toMatchObject({
      polledBy: 'web-1',
    });
  });

  test('notifies a watched port by name, and not an unwatched one', async () => {
    await pollNow();
    for (const index of [2, 1]) await device.set(operStatus(index), 2);
    await pollNow();
    await notified('switch-1: port Gi1 (<b>uplink</b>) is down');
    expect(titles).toHaveLength(1);
  });

  test('is polled by another node when the first one stops', async () => {
    const { polledBy } = await detail();
    await fleet.end(members.get(polledBy));
    members.delete(polledBy);
    await device.set(operStatus(1), 1);
    await pollNow();
    await expect.poll(detail, WAIT).toMatchObject({ polledBy: [...members.keys()][0], error: '' });
    await expect.poll(() => titles.at(-1), WAIT).toMatch(/^Resolved on switch-1: .*Gi1.* is up$/);
    expect(await nodeAlert()).toBeUndefined();
  });

  test('is down when it stops responding', async () => {
    device.signal('SIGSTOP');
    await pollNow();
    await expect
      .poll(detail, WAIT)
      .toMatchObject({ state: 'down', error: expect.stringContaining('No SNMP response') });
    await expect.poll(nodeAlert, WAIT).toBe('critical');
  });

  test('is unknown, not recovered, while no node can poll it', async () => {
    for (const member of members.values()) await fleet.end(member);
    device.signal('SIGCONT');
    await pollNow();
    await expect.poll(async () => (await detail()).error, WAIT).toContain('No node can poll');
    expect((await detail()).state).toBe('down');
    skippedMs += 60_000;
    await expect.poll(nodeAlert, WAIT).toBe('unknown');
    expect((await api().nodes.overview()).attention).toContainEqual(
      expect.objectContaining({ nodeId, text: 'is not being polled; its status is unknown' }),
    );
    expect(titles.filter((title) => title.includes('up again'))).toEqual([]);
    await fleet.add('web-3');
    await expect.poll(nodeAlert, WAIT).toBe('ok');
  });

  test('has thresholds of its own', async () => {
    const check = 'snmp.storage';
    const output = async () => {
      await pollNow();
      const query = 'SELECT output FROM "NodeCheck" WHERE "check" = $1';
      return (await server.database.query(query, [check])).rows[0].output;
    };
    const scope = { nodeId, mount: '/data' };
    await api().packs.setThresholds({ check, scope, values: { storage_warning: 40 } });
    expect(await api().checks.thresholds({ check, ...scope })).toMatchObject({
      fields: [{ name: 'storage_warning' }, { name: 'storage_critical' }],
      levels: [
        { label: 'Default' },
        { values: { storage_warning: 40 }, applies: true, ignoredBy: [] },
      ],
      unmatched: [],
    });
    const slowly = { ...WAIT, interval: 1_000 };
    await expect.poll(output, slowly).toBe('/data is 50 % full (threshold 40 %)');
    await api().packs.setThresholds({ check, scope, enabled: false });
    await expect.poll(output, slowly).toBe('disabled by an override');
    await api().packs.setThresholds({ check, scope });
    await expect.poll(output, slowly).toBe('/data is 50 % full');
  });

  test('takes its credentials with it when it is removed', async () => {
    await api().devices.remove({ nodeId });
    const { rows } = await server.database.query(
      'SELECT 1 FROM "Secret" UNION SELECT 1 FROM "Device"',
    );
    expect(rows).toEqual([]);
    await expect(api().nodes.find({ nodeId })).rejects.toThrow('not found');
  });
});

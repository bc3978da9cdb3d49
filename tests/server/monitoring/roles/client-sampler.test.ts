import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { AppError } from '@/common/base/errors';
import type { ConnectionSample, Flow } from '@/common/monitoring/connection-sample';
import { agentRequest } from '@/common/protocol/agent-request';
import {
  ClientSampler,
  SAMPLE_INTERVAL_MS,
  SAMPLER_PAUSE_MS,
} from '@/server/monitoring/roles/client-sampler';
import { findServiceClients } from '@/server/monitoring/roles/service-client-store';
import { FakeClock } from '../../../support/fake-clock';
import { QuietLog } from '../../../support/quiet-log';
import { startTestServer, type TestServer } from '../../../support/test-server';
import { addDocument } from '../../fleet/groups/reported-documents';
import { addNodes } from '../../fleet/nodes/fleet';

const [DB, WEB, APP, OLD] = ['192.0.2.1', '192.0.2.2', '192.0.2.3', '192.0.2.4'];
const DOCKER = '172.17.0.1';
/** The nodes report for longer than any test advances its clock. */
const REPORTED = { ageMs: -86_400_000 };
let server: TestServer;

const addService = (nodeId: string, id: string, address: string, port: number) =>
  addDocument(server, nodeId, ['role', id], { id, endpoints: [{ address, port }] });

const flow = (source: string, address: string, port = 6_379, sourcePorts = [40_000]): Flow => ({
  ...{ source, sourcePorts },
  ...{ address, port },
});

beforeAll(async () => {
  server = await startTestServer({ clock: new FakeClock() });
});
beforeEach(async () => {
  await server.database.query('DELETE FROM "Node"');
  for (const [id, address] of Object.entries({ db: DB, web: WEB, app: APP, old: OLD })) {
    await addNodes(server, [{ id, ...REPORTED }], new FakeClock().wallMs());
    const capabilities = id === 'old' ? ['monitors'] : ['connection-samples'];
    const data = { addresses: [address], capabilities };
    await server.database.prisma.node.update({ where: { id }, data });
  }
  await addService('db', 'redis.service', '0.0.0.0', 6_379);
});
afterAll(() => server[Symbol.asyncDispose]());

type Samples = Record<string, Partial<ConnectionSample> | Error>;

function startSampler(samples: Samples) {
  const clock = new FakeClock();
  const asked: string[] = [];
  const sampler = new ClientSampler({
    ...{ database: server.database, clock, log: new QuietLog() },
    async ask(nodeId, request) {
      agentRequest.parse(request);
      asked.push(nodeId);
      const sample = samples[nodeId];
      if (sample instanceof Error) throw sample;
      const empty = { outgoing: [], incoming: [], addresses: [], agentPorts: [] };
      return { ...empty, recordedMs: 3_600_000, ...sample };
    },
  });
  /** @returns the stored clients */
  async function runFor(durationMs: number): Promise<string[]> {
    for (let ms = 0; ms < durationMs; ms += SAMPLER_PAUSE_MS) {
      await sampler.run(new AbortController().signal);
      await clock.advance(SAMPLER_PAUSE_MS);
    }
    const clients = await findServiceClients(server.database);
    return clients.map(({ nodeId, roleId }) => `${nodeId} ${roleId}`).sort();
  }
  return { asked, runFor };
}

const WEB_USES = ['web redis.service'];

test.each<[string, Samples, string[]]>([
  ["the client's table", { web: { outgoing: [flow(WEB, DB)] } }, WEB_USES],
  ["the member's table", { db: { incoming: [flow(WEB, DB)] } }, WEB_USES],
  ['an older agent', { db: { incoming: [flow(OLD, DB)] } }, ['old redis.service']],
  [
    'a host that refuses requests',
    { db: { incoming: [flow(WEB, DB)] }, web: new AppError('FORBIDDEN', 'No.') },
    WEB_USES,
  ],
  ['loopback', { db: { incoming: [flow('127.0.0.1', '127.0.0.1')] } }, ['db redis.service']],
  [
    'a second interface',
    { db: { addresses: ['10.0.0.1'] }, web: { outgoing: [flow('10.0.0.2', '10.0.0.1')] } },
    WEB_USES,
  ],
  ['no visitor', { db: { incoming: [flow('203.0.113.9', DB)] } }, []],
  ['no other host on the same port', { web: { outgoing: [flow(WEB, APP)] } }, []],
  ['no other port', { web: { outgoing: [flow(WEB, DB, 5_432)] } }, []],
  ['no loopback of another node', { web: { outgoing: [flow('127.0.0.1', '127.0.0.1')] } }, []],
  [
    'no IPv6 connection to an IPv4 socket',
    { db: { addresses: ['2001:db8::1'] }, web: { outgoing: [flow('2001:db8::2', '2001:db8::1')] } },
    [],
  ],
  [
    "no node's own docker0",
    {
      db: { addresses: [DOCKER] },
      web: { addresses: [DOCKER], outgoing: [flow(WEB, DOCKER)] },
      app: { outgoing: [flow(DOCKER, DOCKER)] },
    },
    [],
  ],
  [
    'no address that several nodes have',
    {
      db: { incoming: [flow(DOCKER, DB)] },
      web: { addresses: [DOCKER] },
      app: { addresses: [DOCKER] },
    },
    [],
  ],
  [
    "no connection of the client's agent",
    { db: { incoming: [flow(WEB, DB)] }, web: { agentPorts: [40_000] } },
    [],
  ],
  [
    "a program's connection beside the agent's",
    { db: { incoming: [flow(WEB, DB, 6_379, [40_000, 40_001])] }, web: { agentPorts: [40_000] } },
    WEB_USES,
  ],
  [
    'no connection from before the agent restarted',
    { db: { incoming: [flow(WEB, DB)] }, web: { recordedMs: 60_000 } },
    [],
  ],
  [
    'no connection that an unreachable agent may have opened',
    { db: { incoming: [flow(WEB, DB)] }, web: new AppError('UNREACHABLE', 'No.') },
    [],
  ],
  [
    'the others despite an invalid response',
    { app: { outgoing: [flow(APP, DB, 0)] }, web: { outgoing: [flow(WEB, DB)] } },
    WEB_USES,
  ],
])('finds %s', async (_, samples, expected) => {
  expect(await startSampler(samples).runFor(2.5 * SAMPLE_INTERVAL_MS)).toEqual(expected);
});

test("a replaced node's address belongs to the node that reports", async () => {
  const data = { addresses: [WEB], lastReportAt: new Date(0) };
  await server.database.prisma.node.update({ where: { id: 'app' }, data });
  const { asked, runFor } = startSampler({ db: { incoming: [flow(WEB, DB)] } });
  expect(await runFor(2 * SAMPLER_PAUSE_MS)).toEqual(WEB_USES);
  expect(asked).not.toContain('app');
});

test('a node is sampled every two minutes and after it gains a service; an older agent never', async () => {
  const { asked, runFor } = startSampler({});
  await runFor(SAMPLE_INTERVAL_MS + SAMPLER_PAUSE_MS);
  expect(asked.splice(0).sort()).toEqual(['app', 'app', 'db', 'db', 'web', 'web']);
  await addService('web', 'webserver.service', '::', 80);
  await runFor(2 * SAMPLER_PAUSE_MS);
  expect(asked).toEqual(['web']);
});

test('nodes that probe each other do not make each other due again and again', async () => {
  await addService('web', 'redis.service', '::', 6_379);
  const { asked, runFor } = startSampler({
    db: { incoming: [flow(WEB, DB)], agentPorts: [40_000] },
    web: { incoming: [flow(DB, WEB)], agentPorts: [40_000] },
  });
  expect(await runFor(SAMPLE_INTERVAL_MS)).toEqual([]);
  expect(asked.filter((id) => id === 'db')).toHaveLength(2);
});

test('a fleet without services is not sampled', async () => {
  await server.database.query('DELETE FROM "NodeDocument"');
  const { asked, runFor } = startSampler({});
  await runFor(SAMPLE_INTERVAL_MS);
  expect(asked).toEqual([]);
});

test('a fleet of 1,000 nodes is sampled once per interval, in parts', async () => {
  const nodes = Array.from({ length: 997 }, (_, at) => ({ id: `n${at}`, ...REPORTED }));
  await addNodes(server, nodes, new FakeClock().wallMs());
  await server.database.query(
    `UPDATE "Node" SET capabilities = '["connection-samples"]' WHERE id <> 'old'`,
  );
  const { asked, runFor } = startSampler({});
  await runFor(SAMPLER_PAUSE_MS);
  expect(asked.length).toBeLessThan(200);
  await runFor(SAMPLE_INTERVAL_MS - SAMPLER_PAUSE_MS);
  expect([asked.length, new Set(asked).size]).toEqual([1_000, 1_000]);
});

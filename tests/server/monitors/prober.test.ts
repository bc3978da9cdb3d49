import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { AppError } from '@/common/base/errors';
import { monitorDefinition, type ProbedMonitor } from '@/common/monitoring/monitor';
import { PROBE_TYPES } from '@/common/monitoring/probe-types';
import { CAPABILITIES } from '@/common/protocol/capabilities';
import { listReceivedSecrets } from '@/server/fleet/nodes/received-secret-store';
import { Prober } from '@/server/monitors/prober';
import { FakeClock } from '../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../support/test-database';

const HOUR_MS = 3_600_000;
const monitor = monitorDefinition.parse({ type: 'tcp', target: '127.0.0.1:80' }) as ProbedMonitor;
const OLD_AGENTS = Array.from({ length: 40 }, (_, index) => `old-${index}`);

let database: TestDatabase;
let clock: FakeClock;
let prober: Prober;
/** The nodes that can probe. */
let capable: Set<string>;
let asked: string[];

beforeAll(async () => {
  database = await openTestDatabase();
});

afterAll(() => database?.close());

beforeEach(async () => {
  await database.reset();
  clock = new FakeClock();
  capable = new Set(['web-1']);
  asked = [];
  prober = new Prober({
    database,
    clock,
    async ask(nodeId) {
      asked.push(nodeId);
      if (!capable.has(nodeId)) throw new AppError('UNREACHABLE', 'Update the agent.');
      return [{ state: 'ok', output: 'connected', latencyMs: 1 }];
    },
  });
  await addLiveNodes(['web-1']);
});

async function addLiveNodes(ids: readonly string[]): Promise<void> {
  await database.query(
    `INSERT INTO "Node" (id, name, hostname, "publicKey", admission, "lastReportAt")
     SELECT id, id, id, convert_to(id, 'UTF8'), 'active', $2 FROM unnest($1::text[]) AS id`,
    [ids, new Date(clock.wallMs() + 24 * HOUR_MS)],
  );
}

test('only the node that gets a monitor’s secrets is recorded as holding them', async () => {
  await prober.run(monitor, {}, 'plain');
  await addLiveNodes(['web-2']);
  await prober.run(monitor, { password: 'hunter2' }, 'shop');
  expect(await listReceivedSecrets(database, 'web-1')).toEqual([{ kind: 'monitor', name: 'shop' }]);
  expect(await listReceivedSecrets(database, 'web-2')).toEqual([]);
});

test('a monitor keeps its probing node when nodes that cannot probe join', async () => {
  await prober.run(monitor);
  await addLiveNodes(OLD_AGENTS);
  expect(await prober.run(monitor)).toMatchObject({ state: 'ok' });
  expect(asked).toEqual(['web-1', 'web-1']);
});

test('an agent in a container does not take over a monitor after a restart of the server', async () => {
  await addLiveNodes(OLD_AGENTS);
  await database.query(`UPDATE "Node" SET capabilities = $1 WHERE id <> 'web-1'`, [
    JSON.stringify(['monitors', 'in-container']),
  ]);
  await prober.run(monitor);
  expect(asked).toEqual(['web-1']);
});

test('the only node that can probe is searched for once', async () => {
  await addLiveNodes(OLD_AGENTS);
  for (const _ of OLD_AGENTS) await prober.run(monitor);
  await clock.advance(HOUR_MS);
  asked = [];
  expect(await prober.run(monitor)).toMatchObject({ state: 'ok' });
  expect(asked).toEqual(['web-1']);
});

test('a node that can no longer probe is replaced in the same run', async () => {
  await prober.run(monitor);
  await addLiveNodes(['web-2']);
  capable = new Set(['web-2']);
  expect(await prober.run(monitor)).toMatchObject({ state: 'ok', nodes: [{ node: 'web-2' }] });
});

const CAPABILITIES_OF_0_2_0 =
  'check-overrides monitors probe-definitions exec patching modules devices check-items watches node-parameters fix-rule'.split(
    ' ',
  );

test('no later type of probe is sent to an agent of version 0.2.0', () => {
  const sent = Object.entries(PROBE_TYPES).filter(([, { capability }]) =>
    CAPABILITIES_OF_0_2_0.includes(capability),
  );
  expect(sent.map(([type]) => type).sort()).toEqual(['dns', 'http', 'ping', 'tcp', 'tls']);
});

test.each([
  ['http', 'https://shop.example'],
  ['tcp', 'shop.example:5432'],
  ['tls', 'shop.example'],
  ['dns', 'shop.example'],
  ['ping', 'shop.example'],
])('an agent that lacks the capability of %s never receives that type', async (type, target) => {
  // Stands in for a type that is newer than the agent on web-1.
  using _ = vi.spyOn(PROBE_TYPES[type], 'capability', 'get').mockReturnValue('patch-restart');
  const announce = (id: string, capabilities: readonly string[]) =>
    database.query('UPDATE "Node" SET capabilities = $2::text::jsonb WHERE id = $1', [
      id,
      JSON.stringify(capabilities),
    ]);
  const newer = monitorDefinition.parse({ type, target, slow: '1s' }) as ProbedMonitor;
  await announce('web-1', CAPABILITIES_OF_0_2_0);
  const results = await Promise.all(
    [newer, { ...newer, nodes: ['web-1'] }, monitor].map((one) => prober.run(one)),
  );
  expect(results.map(({ state }) => state)).toEqual(['unknown', 'unknown', 'ok']);
  expect(asked).toEqual(['web-1']);

  await addLiveNodes(['web-2']);
  await announce('web-2', Object.keys(CAPABILITIES));
  capable.add('web-2');
  expect(await prober.run(newer)).toMatchObject({ state: 'ok' });
  expect(asked).toEqual(['web-1', 'web-2']);
});

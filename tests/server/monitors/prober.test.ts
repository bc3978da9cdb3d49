import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { AppError } from '@/common/base/errors';
import { monitorDefinition, type ProbedMonitor } from '@/common/monitoring/monitor';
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

test('a monitor keeps its probing node when nodes that cannot probe join', async () => {
  await prober.run(monitor);
  await addLiveNodes(OLD_AGENTS);
  expect(await prober.run(monitor)).toMatchObject({ state: 'ok' });
  expect(asked).toEqual(['web-1', 'web-1']);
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

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Agent } from '@/agent/agent';
import { openIdentity } from '@/agent/cluster/identity';
import { systemGossip } from '@/agent/cluster/system-gossip';
import { createSystemHost } from '@/agent/collectors/system-host';
import { type AgentConfig, resolveConfig } from '@/agent/config/config';
import { SampleStore } from '@/agent/metrics/sample-store';
import { packLocations } from '@/agent/packs/pack-locations';
import { PackStore } from '@/agent/packs/pack-store';
import { processMeter } from '@/agent/platform/process-meter';
import { packValidators } from '@/agent/runtime/pack-validators';
import { newEpoch } from '@/agent/uplink/epoch';
import { createUplink } from '@/agent/uplink/uplink';
import { checkQuery } from '@/common/monitoring/check-query';
import type { CheckReport } from '@/common/monitoring/check-report';
import { createChannelSender } from '@/common/node/delivery/channel-sender';
import { systemClock } from '@/common/node/system-clock';
import { systemRandom } from '@/common/node/system-random';
import { DOCUMENTS } from '@/server/db/document-sql';
import { until } from '../scripts/launched';
import { QuietLog } from '../support/quiet-log';
import { startTestServer, type TestServer, viewer } from '../support/test-server';

const directory = mkdtempSync(join(tmpdir(), 'opsbro-tells-'));
const log = new QuietLog();
let server: TestServer;
let agent: Agent;
let samples: SampleStore;
let nodeId: string;

beforeAll(async () => {
  const pack = join(directory, 'packs/local/own');
  mkdirSync(join(pack, 'checks'), { recursive: true });
  writeFileSync(join(pack, 'pack.yaml'), 'name: own\nversion: 1.0.0\nsummary: Ours\n');
  writeFileSync(
    join(pack, 'parameters.yaml'),
    'limit: { type: int, default: 0, help: Where it begins to be bad. }\n',
  );
  writeFileSync(
    join(pack, 'checks/always.yaml'),
    'summary: Always\ncritical_if: "{{collector.memory.memtotal}} > {{parameters.limit}}"\ninterval: 1s\nattempts: 1\n',
  );
  writeFileSync(
    join(pack, 'checks/backup.yaml'),
    'summary: The backup\npassive: true\nattempts: 1\n',
  );
  server = await startTestServer();
  const identity = openIdentity(directory);
  nodeId = identity.nodeId;
  await server.services.nodes.enrol({ id: nodeId, hostname: 'box', publicKey: identity.publicKey });
  const places = { dataDirectory: directory, packsDirectory: join(process.cwd(), 'packs') };
  agent = await createAgent(resolveConfig([], places), identity);
  agent.start();
});

afterAll(async () => {
  await agent.stop('the test is over');
  await samples.stop();
  await server[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true, force: true });
});

async function createAgent(config: AgentConfig, identity: ReturnType<typeof openIdentity>) {
  const clock = systemClock;
  const random = systemRandom();
  const host = createSystemHost(clock);
  const store = new PackStore({
    clock,
    log,
    places: packLocations(config),
    validators: packValidators,
  });
  const uplink = createUplink({
    clock,
    random,
    log,
    identity,
    epoch: newEpoch(clock, random),
    dataDirectory: directory,
    serverUrl: server.url,
    serverKey: server.fingerprint,
    agentVersion: '0.0.0-test',
    hostname: 'box',
    bootId: 'boot',
    machineId: 'machine',
  });
  const packs = await store.open();
  const parts = { clock, random, host, log, config, version: '0.0.0-test', uplink, packs };
  const gossip = systemGossip({ clock, log, dataDirectory: directory });
  const courier = createChannelSender({ clock });
  samples = new SampleStore({
    clock,
    log,
    directory: join(directory, 'samples'),
    bytes: 2 ** 24,
  });
  return new Agent({
    ...parts,
    store: samples,
    gossip,
    courier,
    process: processMeter(),
    variables: {},
  });
}

const ask = (question: Parameters<TestServer['services']['requests']['ask']>[1]) =>
  server.services.requests.ask(nodeId, question);

/** The server's view of the check that always fails. */
const always = async () =>
  (await server.database.prisma.nodeCheck.findMany({ where: { nodeId, check: 'own.always' } }))[0];

const isExplained = (row: { readonly explanation: unknown } | undefined) =>
  row !== undefined && row.explanation !== null;

test('the server receives a failing check with its explanation, and all packs and checks', async () => {
  await until('the check is critical', async () => (await always())?.state === 'critical');
  await until('it is red, and explained', async () => isExplained(await always()));
  expect(await always()).toMatchObject({ state: 'critical', rank: 0, pack: 'own', applies: true });
  const explanation = (await always())?.explanation;
  expect(explanation).toMatchObject([{ key: 'critical_if' }]);
  expect(JSON.stringify(explanation)).toContain('collector.memory.memtotal');
  const { prisma } = server.database;
  // Documents are spread over several reports.
  const kindsOf = async (...keys: string[]) => {
    const { rows } = await server.database.query<{ kind: string }>(
      `SELECT kind FROM ${DOCUMENTS} doc WHERE "nodeId" = $1 AND key = ANY($2::text[]) ORDER BY kind`,
      [nodeId, keys],
    );
    return rows.map(({ kind }) => kind);
  };
  await expect.poll(() => kindsOf('own', 'own.always')).toEqual(['check', 'pack']);
  await expect.poll(async () => (await kindsOf('*')).length).toBeGreaterThanOrEqual(5);
  const sharedKinds = async () => {
    const where = { nodeId, kind: { not: 'dashboard' } };
    return (await prisma.nodeDocumentSet.findMany({ where })).map(({ kind }) => kind).sort();
  };
  await expect.poll(sharedKinds, { timeout: 15_000 }).toEqual(['check', 'detector', 'pack']);
  expect(log.lines.filter(({ message }) => message === 'failed to report a document')).toEqual([]);
  const told = await prisma.timelineEntry.findMany({ where: { nodeId, kind: 'check-state' } });
  expect(told.map(({ text }) => text)).toContainEqual(
    expect.stringMatching(/^check own\.always is critical/),
  );
});

test('the built-in packs that a node does not use add no row for it', async () => {
  const { database } = server;
  const rows = async (): Promise<unknown> => {
    const found = await database.query(`SELECT
      ARRAY(SELECT "check" FROM "NodeCheck" WHERE NOT applies) AS checks,
      ARRAY(SELECT collector FROM "NodeCollector" WHERE state = 'not-eligible') AS collectors,
      ARRAY(SELECT kind || ' ' || key FROM "NodeDocument"
        WHERE kind IN ('check', 'dashboard', 'detector', 'pack') AND key <> '*') AS definitions,
      ARRAY(SELECT DISTINCT split_part(rules, '.', 1) FROM "NodeRule") AS "packsWithRules",
      ARRAY(SELECT kind FROM "NodeInactive" ORDER BY kind) AS inactive`);
    return found.rows[0];
  };
  // A rule has a row even where it is not eligible, so a service's pack must not ship any.
  await expect.poll(rows, { timeout: 15_000 }).toEqual({
    checks: [],
    collectors: [],
    definitions: [],
    packsWithRules: ['baseline'],
    inactive: ['check', 'collector'],
  });
});

test('the agent answers every permitted request', async () => {
  const text = JSON.stringify(
    await ask({ ask: 'evaluate', expression: '{{parameters.limit}} + 1', pack: 'own' }),
  );
  expect(text).toContain('"shown":"1"');
  expect(
    JSON.stringify(await ask({ ask: 'evaluate', expression: "file_exists('/etc')", pack: '' })),
  ).toContain('only on the node itself');
  expect(await ask({ ask: 'explain-check', check: 'own.always' })).toMatchObject({
    report: { state: 'critical' },
    parts: [{ key: 'critical_if' }],
  });
  const { runs } = (await ask({ ask: 'run-check', check: 'own.always' })) as unknown as CheckReport;
  expect(runs).toBeGreaterThan(0);
  expect(await ask({ ask: 'complete', text: 'collector.memory.memt', pack: '' })).toEqual([
    'collector.memory.memtotal',
  ]);
  expect(await ask({ ask: 'run-collector', collector: 'memory' })).toMatchObject({ state: 'ok' });
  await expect(ask({ ask: 'evaluate', expression: '1 +', pack: '' })).rejects.toMatchObject({
    code: 'INVALID',
  });
  for (const question of [
    { ask: 'explain-check', check: 'no.such' },
    { ask: 'explain-detector', detector: 'no.such' },
    { ask: 'explain-role', role: 'no.such' },
    { ask: 'run-collector', collector: 'nothing' },
  ] as const) {
    await expect(ask(question)).rejects.toMatchObject({ code: 'NOT_FOUND' });
  }
});

test('the server returns the raw samples stored on a node', async () => {
  const now = server.as(viewer);
  const query = { nodeId, select: [{ metric: 'memory.memtotal' }], fromMs: 0, toMs: 2 ** 48 };
  const [total] = await now.metrics.detail(query);
  const collected = agent.operations.collector('memory').data?.samples;
  const newest = collected?.find(({ series }) => series.metric === 'memory.memtotal');
  expect(total?.samples.at(-1)?.[1]).toBe(newest?.value);
  expect(await now.metrics.detail({ ...query, toMs: 1 })).toEqual([]);
});

test('a passive result submitted through the server sets the check status on the node', async () => {
  const tell = (check: string, state: 'ok' | 'critical') =>
    server.services.checks.submit(nodeId, check, { state, output: 'the backup of today' });
  await until('the check is known', async () => {
    const found = await server.services.checks.list(checkQuery.parse({ check: 'own.backup' }));
    return found.rows.length > 0;
  });
  expect(await tell('own.backup', 'critical')).toMatchObject({ state: 'critical' });
  await until('the server knows', async () => {
    const { rows } = await server.services.checks.list(checkQuery.parse({ check: 'own.backup' }));
    return rows[0]?.state === 'critical' && rows[0].output === 'the backup of today';
  });
  expect(await tell('own.backup', 'ok')).toMatchObject({ state: 'ok' });
  await expect(tell('own.always', 'ok')).rejects.toMatchObject({ code: 'CONFLICT' });
});

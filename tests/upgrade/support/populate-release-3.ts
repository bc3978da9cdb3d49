import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { COMMUNITY } from '../../support/snmp-agents';
import type { AgentUnderTest } from './agent-under-test';
import type { Deployment, ReceivedRequest } from './deployment';
import { RELEASE_3 } from './paths';
import { eventually, type Untyped } from './processes';
import type { ServerUnderTest } from './server-under-test';

export const ALERTING_FILE = join(RELEASE_3.fixtures, 'alerting.yaml');
export const PACK_SECRET = 'stored-as-a-secret';
export const FILE_SECRET = { path: 'redis/parameters.yaml', text: 'password: in-a-file\n' };
export const MONITOR_SECRET = 'token-of-the-monitor';
/** The items of the check `depot.bins`, of which the last has left its list. */
export const BINS = [
  { name: 'south', state: 'critical', isMissing: false },
  { name: 'west', state: 'warning', isMissing: true },
  { name: 'north', state: 'ok', isMissing: false },
];
const DEPOT_FILES = ['pack.yaml', 'parameters.yaml', 'checks/bins.yaml', 'devices/types.yaml'];
const DAY_MS = 86_400_000;

export type PopulatedRelease3 = Awaited<ReturnType<typeof populateRelease3>>;

/** Adds what release 3 introduced. It follows `populateRelease2`. */
export async function populateRelease3(
  deployment: Deployment,
  server: ServerUnderTest,
  agent: AgentUnderTest,
) {
  const { version, publicKey } = await publishBuild(server, agent, deployment.directory);
  const permissions = ['--update-action', 'install', '--upgrade-key', publicKey];
  await agent.cli('agent', 'allow', ...permissions, '--skip-restart');
  await agent.stop();
  addSecretPack(agent);
  await agent.start();
  await createItems(server, agent);
  const probes = await createSecrets(deployment, server, agent);
  const device = await createDevice(server, await deployment.snmpSwitch(['Gi1', 'Gi2']));
  await server.mutate('parents.set', { children: ['monitor:site'], parents: ['node:switch-1'] });
  await server.cli('config', 'apply', ALERTING_FILE);
  await server.mutate('statusPage.createIncident', {
    title: 'Delays',
    text: 'Orders are delayed.',
    impact: 'degraded',
    components: [{ kind: 'monitor', id: 'site' }],
  });
  return { version, probes, device, runs: await createPatchRuns(server, agent, version) };
}

/** Gives the agent a collector that needs `redis.password`. */
export function addSecretPack(agent: AgentUnderTest): void {
  cpSync(join(RELEASE_3.fixtures, 'packs'), `${agent.directory}-packs`, { recursive: true });
}

/** The length of the password that the collector receives. */
export async function collectedSecretLength(agent: AgentUnderTest): Promise<number> {
  await agent.api('/v1/collectors/redis/run', 'POST');
  return agent.evaluate('{{collector.redis.length}}');
}

async function untilRunState(server: ServerUnderTest, id: number, state: string): Promise<void> {
  await eventually(
    async () => expect(await server.query('patches.get', { id })).toMatchObject({ state }),
    1_000,
  );
}

async function publishBuild(server: ServerUnderTest, agent: AgentUnderTest, directory: string) {
  const [build, key] = [join(directory, 'build'), join(directory, 'upgrade.key')];
  const { publicKey } = await agent.cli('builds', 'keygen', key);
  const { version } = await server.cli('builds', 'export', build);
  await agent.cli('builds', 'sign', build, '--key-file', key);
  await server.cli('builds', 'publish', build);
  return { version: version as string, publicKey: publicKey as string };
}

async function createItems(server: ServerUnderTest, agent: AgentUnderTest): Promise<void> {
  const { nodeId, name } = await agent.api('/v1/agent');
  const untilItems = (items: object[]) =>
    eventually(async () =>
      expect(await server.query('checks.list', { nodeId, check: 'depot.bins' })).toMatchObject({
        rows: [{ items }],
      }),
    );
  await server.push(
    DEPOT_FILES.map((file) => ({
      path: `depot/${file}`,
      text: readFileSync(join(RELEASE_3.fixtures, 'deployed/depot', file), 'utf8'),
    })),
  );
  await untilItems([{ name: 'south' }, { name: 'north' }, { name: 'west' }]);
  await server.push([
    { path: 'depot/parameter-overrides.yaml', text: `nodes: {${name}: {bins: [north, south]}}\n` },
  ]);
  await untilItems(BINS);
}

/** Returns the requests of a monitor that sends a secret. */
async function createSecrets(
  deployment: Deployment,
  server: ServerUnderTest,
  agent: AgentUnderTest,
): Promise<ReceivedRequest[]> {
  await server.push([FILE_SECRET]);
  const secret = { pack: 'redis', name: 'password', scope: 'group:web', value: PACK_SECRET };
  await server.mutate('packs.setSecret', secret);
  await eventually(async () => expect(await collectedSecretLength(agent)).toBe(PACK_SECRET.length));

  const probes: ReceivedRequest[] = [];
  const target = await deployment.receive(probes);
  const definition = { type: 'http', target, bearer: `\${TOKEN}`, interval: '5s' };
  const secrets = { TOKEN: MONITOR_SECRET };
  await server.mutate('monitors.save', { name: 'orders', definition, secrets });
  await eventually(async () => expect(probes).not.toEqual([]));
  return probes;
}

async function createDevice(server: ServerUnderTest, address: string) {
  const settings = { address, intervalSeconds: 120 };
  const { nodeId } = await server.mutate('devices.save', {
    ...settings,
    name: 'switch-1',
    groups: ['paris'],
    credentials: { version: '2c', community: COMMUNITY },
  });
  await eventually(async () =>
    expect((await server.query('devices.get', { nodeId })).ports).toHaveLength(2),
  );
  await server.mutate('devices.watchPorts', { nodeId, ports: ['Gi1'], watched: false });
  await server.mutate('devices.watchPorts', { nodeId, ports: ['Gi2'], watched: true });
  return { nodeId: nodeId as string, ...settings };
}

/** None of these runs changes the host or starts its package manager. */
async function createPatchRuns(server: ServerUnderTest, agent: AgentUnderTest, version: string) {
  const start = async (plan: Untyped): Promise<number> => {
    const shared = { targets: 'web', downtimeRoles: ['shop.store'] };
    return (await server.call('patches.start', { ...shared, ...plan })).id;
  };
  // The agent already has this version.
  const done = await start({ updates: { kind: 'agent', version } });
  await untilRunState(server, done, 'done');

  // A paused host refuses the download, so the run stops at its timeout.
  await agent.api('/v1/changes/pause', 'PUT', JSON.stringify({ why: 'stocktaking' }));
  const stopped = await start({
    updates: { kind: 'packages', packages: ['opsbro-absent'] },
    reboot: 'never',
    timeoutMs: 10_000,
  });
  await untilRunState(server, stopped, 'stopped');
  await agent.api('/v1/changes/pause', 'DELETE');

  const schedule = await start({
    updates: { kind: 'security' },
    parallel: 3,
    ignore: ['shop.payments'],
    window: {
      startsMs: Date.now() + 30 * DAY_MS,
      durationMs: DAY_MS / 12,
      recurrence: { rule: 'FREQ=WEEKLY', timeZone: 'Europe/Paris' },
    },
  });
  return { done, stopped, schedule };
}

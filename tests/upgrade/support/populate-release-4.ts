import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { AgentUnderTest } from './agent-under-test';
import type { Deployment, ReceivedRequest } from './deployment';
import { RELEASE_4 } from './paths';
import { monitorState } from './populate-release-2';
import { eventually } from './processes';
import type { ServerUnderTest } from './server-under-test';

export const ROTAS_FILE = join(RELEASE_4.fixtures, 'rotas.yaml');
export const KUMA_FILE = join(RELEASE_4.fixtures, 'uptime-kuma.json');
/** The former URLs of the imported monitors, by name. */
export const PING_PATHS = {
  export: '/api/push/Xk3vT9qLm2',
  dump: '/ping/5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278',
};
export const REMOVED_SECRET = 'token-of-the-removed-monitor';
const DAY_MS = 86_400_000;

export interface PopulatedRelease4 {
  readonly rota: { readonly routeId: string; readonly substituteId: string };
  readonly removed: {
    /** The last revision that has the monitors. */
    readonly revision: number;
    readonly heartbeatPath: string;
    readonly recentProbes: readonly object[];
    readonly outageStartMs: number;
    /** The requests of the monitor that sends a secret. */
    readonly probes: ReceivedRequest[];
  };
}

/** Adds what release 4 introduced. It follows `populateRelease3`. */
export async function populateRelease4(
  deployment: Deployment,
  server: ServerUnderTest,
  agent: AgentUnderTest,
): Promise<PopulatedRelease4> {
  await server.cli('config', 'apply', ROTAS_FILE);
  const rota = await createRota(server, await deployment.receive([]));
  const path = 'monitors/targets/catalogue.yaml';
  const text = readFileSync(join(RELEASE_4.fixtures, 'deployed', path), 'utf8');
  await server.push([{ path, text }]);
  await importMonitors(server);
  const removed = await createRemovedMonitors(deployment, server);
  const { nodeId } = await agent.api('/v1/agent');
  await eventually(async () =>
    expect(await server.query('packs.nodes', { scope: 'global' })).toContainEqual(
      expect.objectContaining({ nodeId, revision: removed.revision + 1 }),
    ),
  );
  return { rota, removed };
}

export async function ping(server: ServerUnderTest, path: string): Promise<void> {
  const response = await fetch(server.url + path);
  expect(response.status, await response.text()).toBe(200);
}

/** An override puts a channel on call that has no turn of its own. */
async function createRota(
  server: ServerUnderTest,
  address: string,
): Promise<PopulatedRelease4['rota']> {
  const channel = async (name: string): Promise<string> =>
    (
      await server.mutate('channels.save', {
        name,
        kind: 'webhook',
        values: { address },
        terms: {},
      })
    ).id;
  const channelIds = [await channel('first'), await channel('second')];
  const substituteId = await channel('substitute');
  const rota = { start: '2027-01-04 09:00', timeZone: 'Europe/Paris' };
  const { id: routeId } = await server.mutate('routes.save', {
    name: 'on-call',
    matcher: { group: 'db' },
    steps: [{ afterMs: 0, channelIds, rota }],
  });
  await server.mutate('routes.addOverride', {
    routeId,
    channelId: substituteId,
    fromMs: Date.now() - DAY_MS,
    untilMs: Date.now() + DAY_MS,
  });
  return { routeId, substituteId };
}

/** Leaves the job of `dump` running. */
async function importMonitors(server: ServerUnderTest): Promise<void> {
  for (const file of [KUMA_FILE, join(RELEASE_4.fixtures, 'healthchecks.json')])
    await server.mutate('monitors.import', { text: readFileSync(file, 'utf8') });
  for (const [name, path] of Object.entries(PING_PATHS)) await pingUntil(server, name, path, 'ok');
  await ping(server, `${PING_PATHS.dump}/start`);
}

async function createRemovedMonitors(
  deployment: Deployment,
  server: ServerUnderTest,
): Promise<PopulatedRelease4['removed']> {
  const probes: ReceivedRequest[] = [];
  const target = await deployment.receive(probes);
  await server.mutate('monitors.save', {
    name: 'removed-site',
    definition: { type: 'http', target, bearer: `\${TOKEN}`, interval: '5s' },
    secrets: { TOKEN: REMOVED_SECRET },
  });
  const name = 'removed-job';
  await server.mutate('monitors.save', { name, definition: { type: 'heartbeat', period: '1d' } });
  const heartbeatPath = await eventually(
    async () => new URL((await server.query('monitors.get', { name })).heartbeatUrl).pathname,
  );
  await pingUntil(server, name, `${heartbeatPath}/fail`, 'critical');
  await pingUntil(server, name, heartbeatPath, 'ok');
  const { recentProbes, outages } = await server.query('monitors.get', { name });
  const { revision } = await server.query('packs.files', { scope: 'global' });
  await server.mutate('monitors.removeMany', { names: [name, 'removed-site'] });
  return { revision, heartbeatPath, recentProbes, outageStartMs: outages[0].startMs, probes };
}

async function pingUntil(
  server: ServerUnderTest,
  name: string,
  path: string,
  state: string,
): Promise<void> {
  await eventually(() => ping(server, path));
  await eventually(async () => expect(await monitorState(server, name)).toBe(state));
}

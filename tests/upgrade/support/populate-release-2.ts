import { expect } from 'vitest';
import type { AgentUnderTest } from './agent-under-test';
import { eventually, type Untyped } from './processes';
import type { ServerUnderTest } from './server-under-test';

/** A deployed pack whose check is OK until its threshold is overridden. */
export const STOCK_PACK = Object.entries({
  'stock/pack.yaml': 'name: stock\nversion: 1.0.0\nsummary: Stock\n',
  'stock/parameters.yaml': 'limit: {type: float, default: 90, help: Maximum level.}\n',
  'stock/checks/level.yaml':
    'summary: Level\ninterval: 1s\nwarning_if: 50 > {{parameters.limit}}\n',
}).map(([path, text]) => ({ path, text }));

/** Adds what release 2 introduced: an override, monitors and the status page. */
export async function populateRelease2(server: ServerUnderTest, agent: AgentUnderTest) {
  const { nodeId, name } = await agent.api('/v1/agent');
  const check = 'stock.level';
  const untilState = (state: string) =>
    eventually(async () =>
      expect(await server.query('checks.list', { nodeId, check })).toMatchObject({
        rows: [{ state }],
      }),
    );
  await server.push(STOCK_PACK);
  await untilState('ok');
  await server.mutate('packs.setThresholds', { check, scope: { nodeId }, values: { limit: 7 } });
  await untilState('warning');
  await server.mutate('monitors.save', {
    name: 'nightly',
    definition: { type: 'heartbeat', period: '1d' },
  });
  await server.mutate('monitors.save', {
    name: 'site',
    definition: { type: 'http', target: `${server.url}/healthz`, nodes: [name], interval: '5s' },
  });
  await server.mutate('statusPage.save', {
    isEnabled: true,
    components: [{ kind: 'monitor', id: 'site', label: 'Shop' }],
  });
  await eventually(async () => expect(await monitorState(server, 'site')).toBe('ok'));
}

export async function monitorState(server: ServerUnderTest, name: string): Promise<string> {
  return (await server.query('monitors.list')).find((row: Untyped) => row.name === name).status
    ?.state;
}

export async function release2State(server: ServerUnderTest, nodeId: string): Promise<Untyped> {
  const { levels } = await server.query('checks.thresholds', { check: 'stock.level', nodeId });
  return {
    levels: levels.map(({ label, ...level }: Untyped) => level),
    statusPage: await server.query('statusPage.settings'),
    monitors: (await server.query('monitors.list')).map(
      ({ name, definition, heartbeatUrl }: Untyped) => ({
        name,
        definition,
        heartbeatPath: heartbeatUrl && new URL(heartbeatUrl).pathname,
      }),
    ),
  };
}

import { expect, test } from 'vitest';
import { PING_PATHS, type PopulatedRelease4, ping, ROTAS_FILE } from './populate-release-4';
import type { Untyped } from './processes';
import type { ServerUnderTest } from './server-under-test';

/** What a server returns of the data that release 4 stores for the first time. */
export async function release4State(server: ServerUnderTest, nodeId: string): Promise<Untyped> {
  const { definitions } = await server.query('checks.get', { check: 'shop.queue' });
  const { packs } = await server.query('configuration.onNode', { nodeId });
  const routes: Untyped[] = await server.query('routes.list');
  return {
    shared: { definitions, packs },
    rotas: routes.flatMap(({ steps }) => steps.filter(({ rota }: Untyped) => rota)),
  };
}

interface Upgraded {
  readonly server: ServerUnderTest;
  readonly nodeId: string;
  readonly data: PopulatedRelease4;
  /** The result of `release4State` before the upgrade. */
  readonly before: Untyped;
}

/** Declares the tests of that data. No agent may have reported since the upgrade. */
export function testRelease4State(upgraded: () => Upgraded): void {
  const monitor = (name: string): Promise<Untyped> =>
    upgraded().server.query('monitors.get', { name });

  test('keeps the shared definitions of checks and packs', async () => {
    const { server, nodeId, before } = upgraded();
    expect(before.shared.definitions).toHaveLength(1);
    expect(before.shared.packs).not.toEqual([]);
    expect((await release4State(server, nodeId)).shared).toMatchObject(before.shared);
  });

  test('keeps rotas, and follows the override', async () => {
    const { server, nodeId, data, before } = upgraded();
    const withOverride = { rota: { start: '2027-01-04 09:00', overrides: [{}] } };
    expect(before.rotas).toMatchObject([withOverride, withOverride]);
    expect((await release4State(server, nodeId)).rotas).toMatchObject(before.rotas);
    expect(await server.query('routes.status')).toContainEqual(
      expect.objectContaining({ id: data.rota.routeId, onCall: [data.rota.substituteId] }),
    );
    expect(await server.cli('config', 'apply', ROTAS_FILE, '--dry-run')).toMatchObject({
      changes: [],
    });
  });

  test('accepts the former URLs of imported monitors, and times the job that was running', async () => {
    for (const path of Object.values(PING_PATHS)) await ping(upgraded().server, path);
    const untimed = { state: 'ok', latencyMs: null };
    await expect.poll(() => monitor('export')).toMatchObject({ recentProbes: [untimed, untimed] });
    await expect
      .poll(() => monitor('dump'))
      .toMatchObject({ recentProbes: [untimed, { state: 'ok', latencyMs: expect.any(Number) }] });
  });

  test('restores removed monitors with their URL, history and secret', async () => {
    const { server, data } = upgraded();
    const { revision, heartbeatPath, recentProbes, outageStartMs } = data.removed;
    expect((await fetch(server.url + heartbeatPath)).status).toBe(404);
    await server.cli('packs', 'rollback', String(revision), '--reason', 'test');
    await expect
      .poll(() => monitor('removed-job'))
      .toMatchObject({ recentProbes, outages: [{ startMs: outageStartMs }] });
    await ping(server, heartbeatPath);
    expect(await monitor('removed-site')).toMatchObject({ storedSecrets: ['TOKEN'] });
  });
}

import type { PopulatedRelease3 } from './populate-release-3';
import type { Untyped } from './processes';
import type { ServerUnderTest } from './server-under-test';

/** What a server returns of the data that `populateRelease3` wrote, without what changes by itself. */
export async function release3State(
  server: ServerUnderTest,
  nodeId: string,
  { device, runs }: PopulatedRelease3,
): Promise<Untyped> {
  const check = { nodeId, check: 'depot.bins' };
  const patchRun = async (id: number) => {
    const { reason, hosts, ...run } = await server.query('patches.get', { id });
    return { ...run, hosts };
  };
  const { state, error, polledBy, ports, ...settings } = await server.query('devices.get', {
    nodeId: device.nodeId,
  });
  return {
    items: await itemsOf(server, check),
    itemHistory: await server.query('checks.history', { ...check, item: 'west' }),
    secrets: (await server.query('packs.secrets', {})).map(
      ({ label, nodes, withheld, ...secret }: Untyped) => secret,
    ),
    fileSecret: (await server.query('packs.files', { scope: 'global' })).files.find(
      ({ path }: Untyped) => path === 'redis/parameters.yaml',
    ),
    device: {
      ...settings,
      ports: ports.map(({ name, alias, status, speedMbps, isWatched }: Untyped) => ({
        ...{ name, alias, status },
        ...{ speedMbps, isWatched },
      })),
      items: await itemsOf(server, { nodeId: device.nodeId, check: 'depot.types' }),
    },
    parents: await server.query('parents.get', { ref: 'monitor:site' }),
    notes: await server.query('statusPage.incidents'),
    done: await patchRun(runs.done),
    stopped: await patchRun(runs.stopped),
    schedule: await patchRun(runs.schedule),
  };
}

export function itemStates(items: Untyped[]): Untyped[] {
  return items.map(({ name, state, sinceMs, isMissing }) => ({ name, state, sinceMs, isMissing }));
}

async function itemsOf(server: ServerUnderTest, filter: object): Promise<Untyped[]> {
  const { rows } = await server.query('checks.list', filter);
  return itemStates(rows.flatMap(({ items }: Untyped) => items ?? []));
}

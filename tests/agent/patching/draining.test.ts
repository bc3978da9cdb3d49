import { expect, test, vi } from 'vitest';
import { NameTable } from '@/agent/cluster/dns/name-table';
import { buildCatalog } from '@/agent/cluster/dns/service-catalog';
import { describeHealth } from '@/agent/cluster/health/node-health';
import { knownNodes } from '@/agent/compliance/generators/cluster-values';
import { syncGenerators } from '@/agent/patching/sync-generators';
import { DRAINING_GROUP } from '@/common/fleet/patch';
import { FakeClock } from '../../support/fake-clock';
import { memberIdOf, viewOf } from '../../support/member-view';

const serving = viewOf(1, { metadata: { groups: ['web'], roles: ['site.web'] } });
const drained = viewOf(2, {
  metadata: { groups: [DRAINING_GROUP, 'web', 'db'], roles: ['site.web'] },
});

test('DNS omits a drained member, except from its own name and where it is the last', () => {
  const catalog = buildCatalog([serving, drained], { ignoreChecks: false, isPassing: () => true });
  const { names } = new NameTable(catalog, 'opsbro', new Map());
  const answer = (name: string) =>
    [...(names.get(`${name}.opsbro`)?.nodes ?? [])].map(({ member }) => member.name);
  for (const name of ['web.group', 'site.web.role', 'default.zone'])
    expect(answer(name)).toEqual(['web-1']);
  for (const name of ['web-2.node', 'db.group']) expect(answer(name)).toEqual(['web-2']);
});

test('generators ask for role health only in the roles of a drained member', async () => {
  const other = viewOf(3, { metadata: { roles: ['site.db'] } });
  const members = [serving, other];
  const failing = describeHealth([{ id: 'site.web', health: 'failing' }] as never, []);
  const request = vi.fn(async (_id: string) => failing);
  const peers = { selfId: '', alive: () => members.map(({ metadata }) => metadata), request };
  const { health } = knownNodes({ membership: undefined }, peers, new FakeClock());
  await health.refresh();
  expect(request).not.toHaveBeenCalled();
  members.push(drained);
  await health.refresh();
  expect(request.mock.calls.map(([id]) => id)).toEqual([serving.metadata.id, drained.metadata.id]);
  expect(health.isPassing(serving.metadata, 'site.web')).toBe(false);
});

function generators(state = 'fixed') {
  const definition = (id: string, listsMembers: boolean, mode = 'enforce') => ({
    id,
    listsMembers,
    definition: { mode },
  });
  return {
    definitions: () => [
      definition('a.balancer', true),
      definition('a.motd', false),
      definition('a.audit', true, 'audit'),
    ],
    settled: async () => undefined,
    enforce: vi.fn(async () => ({ state, rules: [{ differences: [], reason: 'not allowed' }] })),
  };
}

const depsOf = (given: object) =>
  ({ generators: given, pause: { reason: () => undefined }, drainedBy: new WeakSet() }) as never;

const sync = (given: object, member: typeof serving, isDraining: boolean, ignore: string[] = []) =>
  syncGenerators({ nodeId: member.metadata.id, isDraining, ignore }, depsOf(given), [member], 0);

test('generators run only once gossip has delivered the change', async () => {
  const own = generators();
  expect(await sync(own, serving, true)).toMatch(/gossip/);
  expect(await sync(own, drained, false)).toMatch(/gossip/);
  expect(await sync(own, { ...serving, state: 'dead' }, false)).toMatch(/gossip/);
  expect(own.enforce).not.toHaveBeenCalled();
  expect(await sync(own, drained, true)).toBe('');
  expect(own.enforce.mock.calls).toEqual([['a.balancer']]);
});

test('a generator that cannot write is reported, unless the run ignores it', async () => {
  expect(await sync(generators('drifted'), drained, true)).toBe(
    'generator a.balancer is drifted: not allowed',
  );
  expect(await sync(generators('drifted'), drained, true, ['a.balancer'])).toBe('');
});

test('a node that does not know the member has nothing to wait for', async () => {
  const request = { nodeId: memberIdOf(9), isDraining: false, ignore: [] };
  expect(await syncGenerators(request, depsOf(generators('error')), [serving], 0)).toBe('');
});

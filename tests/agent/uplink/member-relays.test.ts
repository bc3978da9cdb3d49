import { once } from 'node:events';
import { expect, test } from 'vitest';
import type { TunnelOpening } from '@/agent/cluster/tunnel/tunnel-wire';
import { MemberRelays } from '@/agent/uplink/member-relays';
import { CHECK_STATES } from '@/common/base/check-state';
import type { MemberMetadata, MemberView } from '@/common/fleet/member';

const NO_CHECKS = Object.fromEntries(
  CHECK_STATES.map((state) => [state, 0]),
) as MemberMetadata['checks'];

function member(
  name: string,
  {
    metadata = {},
    ...view
  }: Partial<Omit<MemberView, 'metadata'>> & { metadata?: Partial<MemberMetadata> } = {},
): MemberView {
  return {
    metadata: {
      id: name.padEnd(26, 'a'),
      incarnation: 1,
      bootEpochMs: 1,
      name,
      hostname: name,
      addresses: [`${name}:6768`],
      zone: 'lan',
      groups: [],
      groupsLeftOut: 0,
      isRelay: true,
      canRelay: true,
      reachesServer: false,
      teller: 'none',
      roles: [],
      checks: NO_CHECKS,
      agentVersion: '1.0.0',
      protocol: [1, 1],
      ...metadata,
    },
    state: 'alive',
    sinceMs: 0,
    accusations: [],
    heardMs: 0,
    roundTripMs: null,
    ...view,
  };
}

function relaysOf(others: readonly MemberView[]) {
  const self = member('self');
  const opened: (TunnelOpening & { readonly to: string })[] = [];
  const relays = new MemberRelays(() => ({
    places: [
      { name: 'lan', parent: 'top' },
      { name: 'top', parent: null },
      { name: 'below', parent: 'lan' },
    ],
    membership: {
      self,
      members: () => [self, ...others],
      find: (name) => others.find(({ metadata }) => metadata.id === name),
    },
    wire: {
      open: async (to, opening) => {
        opened.push({ to, ...opening });
        throw new Error('nobody there');
      },
    },
  }));
  return { relays, opened };
}

test('live relays are ordered by server access, then own zone, then latency', () => {
  const { relays } = relaysOf([
    member('far', { metadata: { zone: 'top' }, roundTripMs: 1 }),
    member('lower', { metadata: { zone: 'below' }, roundTripMs: 1 }),
    member('slow', { roundTripMs: 30 }),
    member('never-asked'),
    member('fast', { roundTripMs: 2 }),
    member('silent', { state: 'suspect' }),
    member('gone', { state: 'dead' }),
    member('none', { metadata: { isRelay: false } }),
    member('open', { metadata: { reachesServer: true }, roundTripMs: 50 }),
  ]);
  const names = relays.list().map(({ name }) => name);
  expect(names).toEqual(['open', 'fast', 'slow', 'never-asked', 'far']);
});

test("a tunnel opens at the relay's gossip address and carries its hop count", async () => {
  const { relays, opened } = relaysOf([member('near')]);
  const [near] = relays.list();
  if (near === undefined) throw new Error('no relay');
  const [error] = await once(relays.dial(near, 2), 'error').catch((thrown) => [thrown]);
  expect(error).toMatchObject({ message: 'nobody there' });
  expect(opened).toEqual([{ to: 'near:6768', hops: 2 }]);
});

test('a relay that is no longer known fails with a message', async () => {
  const { relays } = relaysOf([]);
  const stream = relays.dial({ id: 'x', name: 'near' }, 0);
  const [error] = await once(stream, 'error').catch((thrown) => [thrown]);
  expect(error).toMatchObject({ message: 'The relay near is no longer a known member.' });
});

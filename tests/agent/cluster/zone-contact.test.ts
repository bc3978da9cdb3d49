import { expect, test } from 'vitest';
import { ZoneContactTracker } from '@/agent/cluster/zone-contact';
import { FakeClock } from '../../support/fake-clock';
import { viewOf } from '../reporting/small-cluster';

test.each([true, false])(
  'a child zone waits for its own node (stale: %s), not for its parent',
  async (isStale) => {
    const [self, fresh, holder] = ['self', 'fresh', 'holder'].map((name) => viewOf(name, 'alive'));
    const [clock, members, nodes] = [new FakeClock(), [self, fresh], []];
    const contact = new ZoneContactTracker({
      clock,
      gossip: { self, members: () => members, joined: new Set() },
      seeds: () => new Map([['parent', ['192.0.2.9:6768']]]),
      zoneNodes: () => nodes,
      isReachable: true,
      hasParentZone: () => true,
    });
    await clock.advance(60_000);
    expect(contact.firstSyncGap).toBe('');
    nodes.push({ id: holder.metadata.id, name: 'holder', isStale });
    expect(contact.firstSyncGap).toContain('node holder');
    expect(contact.peersGap === '').toBe(isStale);
    members.push(holder);
    expect(contact.firstSyncGap).toBe('');
  },
);

test('without a server, an empty store in a child zone waits for every seed', async () => {
  const members = ['self', 'fresh'].map((name) => viewOf(name, 'alive'));
  const [clock, joined] = [new FakeClock(), new Set()];
  const contact = new ZoneContactTracker({
    clock,
    gossip: { self: members[0], members: () => members, joined },
    seeds: () => new Map([['holder', ['192.0.2.9:6768']]]),
    zoneNodes: () => undefined,
    isReachable: true,
    hasParentZone: () => true,
  });
  await clock.advance(3_600_000);
  expect([contact.firstSyncGap, contact.peersGap]).toEqual(['seed holder has not responded', '']);
  joined.add('192.0.2.9:6768');
  expect(contact.firstSyncGap).toBe('');
});

import { expect, test } from 'vitest';
import {
  electRelays,
  RELAYS,
  type RelayPreference,
  relayFacts,
} from '@/agent/cluster/gossip/relay-election';
import { seededRandom } from '@/common/base/random';
import type { MemberState, MemberView } from '@/common/fleet/member';
import { GossipSamples } from '../../../support/gossip-samples';
import { upTo } from '../../../support/up-to';

/** A zone whose members share one view and follow the election result. */
class Zone {
  readonly #ids: readonly string[];
  readonly #descriptor: MemberView['metadata'];
  readonly states = new Map<string, MemberState>();
  readonly wishes = new Map<string, RelayPreference>();
  readonly elected = new Set<string>();
  /** IDs of members that reach the server. */
  readonly guides = new Set<string>();

  constructor(size: number, seed = 1) {
    const samples = new GossipSamples(seededRandom(seed));
    this.#descriptor = samples.card();
    this.#ids = upTo(size).map(() => samples.id());
  }

  get ids(): readonly string[] {
    return this.#ids;
  }

  members(): MemberView[] {
    return this.#ids.map((id) => ({
      metadata: {
        ...this.#descriptor,
        ...{ id, zone: 'lan', reachesServer: this.guides.has(id) },
        ...relayFacts(this.wishes.get(id) ?? 'auto', this.elected.has(id)),
      },
      state: this.states.get(id) ?? 'alive',
      sinceMs: 0,
      accusations: [],
      heardMs: 0,
      roundTripMs: null,
    }));
  }

  /** Every member runs the election and publishes the result in its metadata. */
  settle(): readonly string[] {
    const found = electRelays(this.members());
    this.elected.clear();
    for (const id of found) this.elected.add(id);
    return found;
  }
}

test('all members elect the same two eligible relays, regardless of member order', () => {
  const random = seededRandom(7);
  for (const size of upTo(20)) {
    const zone = new Zone(size, size);
    const members = zone.members();
    const found = electRelays(members);
    expect(found).toHaveLength(Math.min(RELAYS, size));
    const shuffled = [...members].sort(() => random.next() - 0.5);
    expect(electRelays(shuffled)).toEqual(found);
  }
});

test('a dead relay is replaced immediately and is not reinstated on return', () => {
  const zone = new Zone(10);
  const [first = '', second = ''] = zone.settle();
  zone.states.set(first, 'suspect');
  expect(zone.settle()).toEqual([first, second]);
  zone.states.set(first, 'dead');
  const after = zone.settle();
  expect(after).toContain(second);
  expect(after).not.toContain(first);
  zone.states.delete(first);
  expect(zone.settle()).toEqual(after);
});

test('configured relays take priority, and excluded members are never elected', () => {
  const zone = new Zone(6);
  const before = zone.settle();
  const others = zone.ids.filter((id) => !before.includes(id));
  const [always = '', alwaysToo = ''] = others;
  zone.wishes.set(always, 'always');
  expect(zone.settle()).toContain(always);
  expect(zone.elected.size).toBe(RELAYS);
  zone.wishes.set(alwaysToo, 'always');
  expect(zone.settle()).toEqual([always, alwaysToo].sort());
  for (const id of zone.ids) zone.wishes.set(id, 'never');
  expect(zone.settle()).toEqual([]);
});

test('two relays remain after a partition heals', () => {
  const zone = new Zone(12);
  for (const id of zone.ids.slice(0, 5)) zone.elected.add(id);
  const found = zone.settle();
  expect(found).toHaveLength(RELAYS);
  expect(zone.settle()).toEqual(found);
});

test('one relay reaches the server if any member does, with minimal changes', () => {
  const zone = new Zone(5);
  const before = zone.settle();
  const [first = '', second = ''] = zone.ids.filter((id) => !before.includes(id));
  zone.guides.add(first);
  const after = zone.settle();
  expect(after).toContain(first);
  expect(after.filter((id) => before.includes(id))).toHaveLength(1);
  zone.guides.add(second);
  expect(zone.settle()).toEqual(after);
  zone.guides.clear();
  expect(zone.settle()).toEqual(after);

  // Configured relays stay, and others join them.
  const fixed = after.filter((id) => id !== first);
  for (const id of [...fixed, second]) zone.wishes.set(id, 'always');
  zone.guides.add(first);
  expect(zone.settle()).toEqual([...fixed, first, second].sort());
});

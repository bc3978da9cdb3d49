import { expect, test } from 'vitest';
import { Member } from '@/agent/cluster/gossip/member';
import { Roster } from '@/agent/cluster/gossip/roster';
import { type Random, seededRandom } from '@/common/base/random';
import { cardNews } from './support/test-broadcasts';

function rosterOf(names: readonly string[]): { roster: Roster; members: Member[] } {
  const roster = new Roster('default');
  const members = names.map((name) => new Member(cardNews(name), 0));
  for (const member of members) roster.add(member);
  return { roster, members };
}

const NAMES = [...'abcdefghijklmnopqrst'];

test('each round probes everybody once, in an order that differs from round to round', () => {
  const { roster } = rosterOf(NAMES);
  const random = seededRandom(7);
  const rounds = Array.from({ length: 3 }, () =>
    NAMES.map(() => roster.nextToProbe(random)?.broadcast.metadata.name ?? ''),
  );
  for (const round of rounds) expect(round.toSorted()).toEqual(NAMES);
  expect(rounds[0]).not.toEqual(rounds[1]);
  expect(rounds[1]).not.toEqual(rounds[2]);
});

test('under churn, a member is probed within one round plus the number of joiners', () => {
  const { roster, members } = rosterOf(NAMES);
  const random = seededRandom(11);
  const [constant] = members;
  let waited = 0;
  for (let step = 0; step < 20_000; step++) {
    churn(roster, members, random);
    const probed = roster.nextToProbe(random);
    waited = probed === constant ? 0 : waited + 1;
    expect(waited).toBeLessThanOrEqual(2 * NAMES.length);
  }
});

/** Changes the state of a member other than the first. */
function churn(roster: Roster, members: readonly Member[], random: Random): void {
  const member = members[1 + Math.floor(random.next() * (members.length - 1))];
  if (member === undefined) return;
  const states = ['alive', 'suspect', 'dead', 'left'] as const;
  roster.change(member, { state: states[Math.floor(random.next() * 4)] ?? 'alive', nowMs: 0 });
}

test('incremental hashes match those of a rebuilt list', () => {
  const { roster, members } = rosterOf(NAMES);
  const random = seededRandom(13);
  for (let step = 0; step < 1_000; step++) churn(roster, members, random);
  const broadcast = cardNews('b', { incarnation: 9 });
  const [, second, third] = members;
  if (second === undefined || third === undefined) throw new Error('nobody');
  roster.change(second, { broadcast, state: 'alive', nowMs: 0 });
  roster.remove(third);
  const fresh = new Roster('default');
  for (const { broadcast: metadata, state } of members.filter((member) => member !== third)) {
    const copy = new Member(metadata, 0);
    copy.state = state;
    fresh.add(copy);
  }
  expect(roster.buckets()).toEqual(fresh.buckets());
  expect(roster.digest()).toBe(fresh.digest());
  expect(roster.presentCount).toBe(fresh.presentCount);
  expect(roster.deadCount).toBe(fresh.deadCount);
});

test('the hash covers incarnation, state and run; the digest ignores incarnation', () => {
  const hashOf = (metadata: Parameters<typeof cardNews>[1], state: Member['state'] = 'alive') => {
    const roster = new Roster('default');
    const member = new Member(cardNews('a', metadata), 0);
    member.state = state;
    roster.add(member);
    return { buckets: roster.buckets().join(), digest: roster.digest() };
  };
  const plain = hashOf({});
  const others = [
    hashOf({ incarnation: 1 }),
    hashOf({ incarnation: 2 ** 32 }),
    hashOf({ bootEpochMs: 2_000 }),
    hashOf({ bootEpochMs: 1_000 + 2 ** 33 }),
    hashOf({}, 'suspect'),
    hashOf({}, 'dead'),
  ];
  const hashes = [plain, ...others].map(({ buckets }) => buckets);
  expect(new Set(hashes).size).toBe(hashes.length);
  expect(others.slice(0, 4).map(({ digest }) => digest)).toEqual(Array(4).fill(plain.digest));
  expect(others[4]?.digest).not.toBe(plain.digest);
});

const GONE = ['dead', 'left'] as const;

test.each(GONE)('an unknown member and a %s member compare equal', (state) => {
  const { roster, members } = rosterOf(['a', 'b']);
  const { roster: other } = rosterOf(['a']);
  expect(roster.digest()).not.toBe(other.digest());
  if (members[1] !== undefined) roster.change(members[1], { state, nowMs: 0 });
  expect(roster.digest()).toBe(other.digest());
  expect(roster.buckets()).toEqual(other.buckets());
});

test('random selection has no duplicates or dead members', () => {
  const { roster, members } = rosterOf(NAMES);
  for (const member of members.slice(5)) roster.change(member, { state: 'dead', nowMs: 0 });
  const random = seededRandom(17);
  for (let round = 0; round < 100; round++) {
    const picked = roster.pick(3, random);
    expect(new Set(picked).size).toBe(picked.length);
    expect(picked.every(({ state }) => state === 'alive')).toBe(true);
  }
});

test('members are indexed by address while suspect or dead', () => {
  const { roster, members } = rosterOf(['a']);
  const [member] = members;
  if (member === undefined) throw new Error('nobody');
  expect(roster.unhealthyAt('10.0.0.a:6768')).toBeUndefined();
  roster.change(member, { state: 'suspect', nowMs: 5 });
  expect(roster.unhealthyAt('10.0.0.a:6768')).toBe(member);
  expect(member.changedMs).toBe(5);
  roster.change(member, { broadcast: cardNews('a', { addresses: ['10.1.1.1:1'] }), nowMs: 6 });
  expect(roster.unhealthyAt('10.0.0.a:6768')).toBeUndefined();
  expect(roster.unhealthyAt('10.1.1.1:1')).toBe(member);
  expect(member.changedMs).toBe(5);
  roster.change(member, { state: 'alive', nowMs: 7 });
  expect(roster.unhealthyAt('10.1.1.1:1')).toBeUndefined();
});

import { describe, expect, test } from 'vitest';
import { Awareness } from '@/agent/cluster/gossip/awareness';
import { compareMetadata } from '@/agent/cluster/gossip/broadcast';
import { metadataChanges } from '@/agent/cluster/gossip/broadcast-merger';
import { lagAwareTimer } from '@/agent/cluster/gossip/lag-aware-timer';
import { Member } from '@/agent/cluster/gossip/member';
import { createMetadata, isProtocolCompatible } from '@/agent/cluster/gossip/metadata';
import { Roster } from '@/agent/cluster/gossip/roster';
import { RoundTrip } from '@/agent/cluster/gossip/round-trip';
import { stateDiffTo } from '@/agent/cluster/gossip/state-diff';
import { SuspicionLimit } from '@/agent/cluster/gossip/suspicion-limit';
import { WallAnchor } from '@/agent/cluster/gossip/wall-anchor';
import { memberMetadata } from '@/common/fleet/member';
import { FakeClock } from '../../../support/fake-clock';
import { factsOf } from './support/small-zone';
import { cardNews } from './support/test-broadcasts';
import { memberId, TestKeys } from './support/test-keys';

describe('suspicion rate limit', () => {
  test('a member may have three open suspicions in a small zone, or an eighth of a large one', () => {
    const openedOf = (presentCount: number) => {
      const limit = new SuspicionLimit();
      return Array.from({ length: 40 }, () => limit.open('a', presentCount, 0)).filter(Boolean)
        .length;
    };
    expect([5, 24, 80].map(openedOf)).toEqual([3, 3, 10]);
  });

  test('closing a suspicion frees a slot, up to thirty a minute', () => {
    const limit = new SuspicionLimit();
    const tries = (count: number, nowMs: number) =>
      Array.from({ length: count }, () => {
        const isOpen = limit.open('a', 10, nowMs);
        if (isOpen) limit.close('a');
        return isOpen;
      }).filter(Boolean).length;
    expect(tries(100, 0)).toBe(30);
    expect(tries(10, 59_000)).toBe(0);
    expect(tries(10, 60_001)).toBe(10);
    expect(limit.open('b', 10, 0)).toBe(true);
  });

  test('only members without open suspicions are pruned', () => {
    const limit = new SuspicionLimit();
    for (let count = 0; count < 3; count++) limit.open('a', 10, 0);
    limit.prune(120_000);
    expect(limit.open('a', 10, 120_000)).toBe(false);
  });
});

describe('round trips', () => {
  test('the timeout follows the measured time and its variance', () => {
    const steady = new RoundTrip(10, 0);
    const shaky = new RoundTrip(10, 0);
    for (let count = 0; count < 100; count++) {
      steady.add(10, count);
      shaky.add(count % 2 === 0 ? 5 : 15, count);
    }
    expect(steady.timeoutMs).toBeCloseTo(10, 1);
    expect(shaky.timeoutMs).toBeGreaterThan(25);
    expect(shaky.smoothedMs).toBeCloseTo(10, 0);
    expect(steady.lastSeenMs).toBe(99);
  });
});

test('local health stays between 0 and its maximum, and the multiplier is the score plus one', () => {
  const awareness = new Awareness(8);
  awareness.change(-3);
  expect(awareness.scale).toBe(1);
  awareness.change(20);
  expect(awareness.score).toBe(8);
  awareness.change(-1);
  expect(awareness.scale).toBe(8);
});

describe('timer with a grace period', () => {
  const transport = { isBehind: () => false };

  test('fires when it is due', async () => {
    const clock = new FakeClock();
    const fired: number[] = [];
    lagAwareTimer({ clock, transport, graceMs: 1_000, onLate: () => fired.push(-1) }, 500, () => {
      fired.push(clock.nowMs());
    });
    await clock.advance(5_000);
    expect(fired).toEqual([500]);
  });

  test('reports lateness and waits for pending input', async () => {
    const clock = new FakeClock();
    const fired: string[] = [];
    const timer = { clock, transport, graceMs: 1_000, onLate: () => fired.push('late') };
    lagAwareTimer(timer, 500, () => fired.push(`at ${clock.nowMs()}`));
    clock.freeze(3_000);
    await clock.advance(0);
    expect(fired).toEqual(['late']);
    await clock.advance(5_000);
    expect(fired).toEqual(['late', 'at 4000']);
  });

  test('can be cancelled during the grace period', async () => {
    const clock = new FakeClock();
    let isFired = false;
    const cancel = lagAwareTimer(
      { clock, transport, graceMs: 1_000, onLate: () => {} },
      500,
      () => {
        isFired = true;
      },
    );
    clock.freeze(3_000);
    await clock.advance(10);
    cancel();
    await clock.advance(5_000);
    expect(isFired).toBe(false);
  });
});

describe('member metadata', () => {
  const keys = new TestKeys('a');
  const facts = factsOf('a', '10.0.0.1:6768');

  test('excess groups and roles are omitted and counted, leaving valid metadata', () => {
    const groups = Array.from({ length: 1_000 }, (_, index) => `group-${index}`);
    const roles = Array.from({ length: 1_000 }, (_, index) => `role-${index}`);
    const metadata = createMetadata(
      { ...facts, groups: [...groups, 'x'.repeat(129)], roles },
      keys.id,
      3,
      5,
    );
    expect(memberMetadata.safeParse(metadata).success).toBe(true);
    expect(metadata.groups).toEqual(groups.slice(0, 256));
    expect(metadata.groupsLeftOut).toBe(745);
    expect(Buffer.byteLength(JSON.stringify(metadata))).toBeLessThan(8_192);
  });

  test('multibyte characters count by byte length', () => {
    const groups = Array.from({ length: 200 }, (_, index) => `${index}${'日'.repeat(20)}`);
    const metadata = createMetadata({ ...facts, groups }, keys.id, 0, 0);
    expect(metadata.groups.length).toBeLessThan(70);
    expect(metadata.groups.length + metadata.groupsLeftOut).toBe(200);
  });

  test('precedence is key lineage length, then incarnation, then the newer run', () => {
    const plain = cardNews('a', { incarnation: 5, bootEpochMs: 10 });
    const succession = { publicKey: new Uint8Array(32), endorsement: new Uint8Array(64) };
    const rotated = {
      ...cardNews('a', { incarnation: 0 }),
      lineage: { ...keys.lineage, successions: [succession] },
    };
    expect(compareMetadata(rotated, plain)).toBeGreaterThan(0);
    expect(
      compareMetadata(cardNews('a', { incarnation: 6, bootEpochMs: 1 }), plain),
    ).toBeGreaterThan(0);
    expect(
      compareMetadata(cardNews('a', { incarnation: 5, bootEpochMs: 11 }), plain),
    ).toBeGreaterThan(0);
    expect(compareMetadata(plain, plain)).toBe(0);
  });

  test('disjoint protocol version ranges are incompatible', () => {
    const cards = (
      [
        [1, 1],
        [1, 9],
        [2, 9],
      ] as const
    ).map((protocol) => isProtocolCompatible(cardNews('a', { protocol: [...protocol] }).metadata));
    expect(cards).toEqual([true, true, false]);
  });

  test('relevant changes are described in text', () => {
    const before = cardNews('a').metadata;
    const after = { ...before, name: 'b', zone: 'lan', isRelay: true, groups: ['web', 'db'] };
    expect(metadataChanges(before, after)).toEqual([
      ['renamed', 'a → b'],
      ['zone-changed', 'default → lan'],
      ['relay-changed', 'became a relay'],
      ['groups-changed', '+web, +db, -linux'],
    ]);
    expect(metadataChanges(after, { ...after, groups: ['db', 'web'], incarnation: 9 })).toEqual([]);
  });
});

describe('member list differences', () => {
  const ALL = Array.from({ length: 32 }, (_, bucket) => bucket);

  function gapOf(member: Member, theirs: { incarnation: number; state: Member['state'] } | null) {
    const roster = new Roster('default');
    roster.add(member);
    const standings = theirs === null ? [] : [{ id: member.id, ...theirs }];
    const { doubted, broadcasts, revived } = stateDiffTo(standings, ALL, roster);
    return [broadcasts.length, doubted.length, revived.length];
  }

  function memberIn(state: Member['state']): Member {
    const member = new Member(cardNews('a', { incarnation: 4 }), 0);
    member.state = state;
    return member;
  }

  test.each([
    ['a newcomer is told', 'alive', null, [1, 0, 0]],
    ['the dead of whom the other never knew stay untold', 'dead', null, [0, 0, 0]],
    ['who left and was never known stays untold', 'left', null, [0, 0, 0]],
    ['an older card is brought up to date', 'alive', { incarnation: 3, state: 'alive' }, [1, 0, 0]],
    ['the same is not told', 'alive', { incarnation: 4, state: 'alive' }, [0, 0, 0]],
    ['a newer one is awaited', 'alive', { incarnation: 5, state: 'alive' }, [0, 0, 0]],
    ['who left is told to who did not know', 'left', { incarnation: 4, state: 'alive' }, [1, 0, 0]],
    ['who came back since is not', 'left', { incarnation: 5, state: 'alive' }, [0, 0, 0]],
    ['dead there, alive here: looked at', 'alive', { incarnation: 4, state: 'dead' }, [0, 1, 0]],
    ['alive there, dead here: it may live', 'dead', { incarnation: 4, state: 'alive' }, [0, 0, 1]],
    [
      'one that lost its state gets its card',
      'dead',
      { incarnation: 0, state: 'alive' },
      [1, 0, 1],
    ],
  ] as const)('%s', (_, state, theirs, expected) => {
    expect(gapOf(memberIn(state), theirs)).toEqual(expected);
  });

  test('a member not seen in this run is skipped', () => {
    const member = memberIn('dead');
    member.isRemembered = true;
    expect(gapOf(member, { incarnation: 0, state: 'alive' })).toEqual([0, 0, 0]);
  });
});

test('timestamp conversion is stable until the wall clock is set', () => {
  const clock = new FakeClock(1_000_000);
  const anchor = new WallAnchor(clock);
  expect(anchor.wallOf(500)).toBe(1_000_500);
  clock.jumpWall(900);
  expect(anchor.wallOf(500)).toBe(1_000_500);
  clock.jumpWall(200);
  expect(anchor.wallOf(500)).toBe(1_001_600);
});

test('test IDs are valid', () => {
  expect(memberMetadata.shape.id.safeParse(memberId('web')).success).toBe(true);
});

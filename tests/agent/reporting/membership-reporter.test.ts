import { beforeEach, describe, expect, test } from 'vitest';
import {
  membershipDocument,
  membersSeenBy,
  roundTripsDocument,
} from '@/agent/reporting/membership-documents';
import { MembershipReporter } from '@/agent/reporting/membership-reporter';
import { seededRandom } from '@/common/base/random';
import type { MemberChange, MemberState } from '@/common/fleet/member';
import {
  type MembershipOn,
  membersSeen,
  reportedMembership,
  reportedRoundTrips,
} from '@/common/fleet/reported-membership';
import { RESPONSE_LENGTH_MAX } from '@/common/protocol/agent-request';
import { DOCUMENT_LENGTH_MAX } from '@/common/protocol/node-document';
import { FakeClock } from '../../support/fake-clock';
import { idOf, SmallCluster, viewOf } from './small-cluster';

let cluster: SmallCluster;
beforeEach(() => {
  cluster = new SmallCluster();
});

/** Suspicions of maximum length. */
function accusationsOf(subject: string) {
  const helpers = Array.from({ length: 8 }, (_, index) => idOf(`helper${'abcdefgh'[index]}`));
  return Array.from({ length: 8 }, (_, index) => ({
    ...{ subject: idOf(subject), incarnation: 3, accuser: idOf(`by${'abcdefgh'[index]}`) },
    ...{ atMs: 1_800_000_000_000, failure: 'no-answer' as const, helpers },
  }));
}

/** `qqqq`, `qqqr` … */
const NAMES = Array.from({ length: 1_500 }, (_, index) =>
  `${10_000 + index}`.replace(/\d/g, (digit) => 'qrstuvwxyz'[Number(digit)] ?? ''),
);

describe('cluster view', () => {
  test('includes evidence for all members that are not alive, newest first', () => {
    cluster.views.push(
      viewOf('db', 'dead', { sinceMs: 5_000, accusations: accusationsOf('db') }),
      viewOf('web', 'alive'),
      viewOf('cache', 'suspect', { sinceMs: 9_000 }),
    );
    const told = reportedMembership.parse(membershipDocument(cluster));
    expect(told).toMatchObject({
      ...{ gossip: 'on', zone: 'lan', incarnation: 3, digest: 'abc' },
      counts: { alive: 2, suspect: 1, dead: 1, left: 0 },
      gone: [
        { name: 'cache', state: 'suspect' },
        { name: 'db', accusations: { length: 4 } },
      ],
      states: { suspect: [idOf('cache')], dead: [idOf('db')], left: [] },
    });
  });

  test('includes only dead members of other zones, since those that left may have moved', () => {
    const ofZone = (name: string, state: MemberState) => {
      const view = viewOf(name, state);
      return { ...view, metadata: { ...view.metadata, zone: 'below' } };
    };
    cluster.views.push(ofZone('db', 'dead'), ofZone('web', 'left'), ofZone('cache', 'alive'));
    expect(reportedMembership.parse(membershipDocument(cluster))).toMatchObject({
      counts: { alive: 1, suspect: 0, dead: 0, left: 0 },
      states: { suspect: [], dead: [idOf('db')], left: [] },
    });
  });

  test('is reported as off when gossip is disabled', () => {
    expect(membershipDocument(undefined)).toEqual({ gossip: 'off' });
    expect(roundTripsDocument(undefined, 0)).toEqual({ ms: {} });
  });

  test('fits the server limit when half of a large zone is dead', () => {
    for (const name of NAMES) {
      cluster.views.push(viewOf(name, 'dead', { accusations: accusationsOf(name) }));
    }
    const told = membershipDocument(cluster);
    const { states, gone } = reportedMembership.parse(told) as MembershipOn;
    expect([states.dead.length, gone.length > 15]).toEqual([1_000, true]);
    expect(JSON.stringify(told).length).toBeLessThan(DOCUMENT_LENGTH_MAX);
  });

  test('is returned in full on request, within the response limit', () => {
    for (const name of NAMES) {
      cluster.views.push(viewOf(name, 'dead', { accusations: accusationsOf(name) }));
    }
    const seen = membersSeenBy(cluster);
    expect(membersSeen.parse(seen)).toMatchObject({ digest: 'abc' });
    expect(seen.members.length + seen.leftOut).toBe(1_501);
    expect(JSON.stringify(seen).length).toBeLessThan(RESPONSE_LENGTH_MAX);
  });
});

test('reports the latest round trips of members that responded in the last minute', () => {
  cluster.views.push(
    viewOf('near', 'alive', { heardMs: 90_000, roundTripMs: 0.123_4 }),
    viewOf('old', 'alive', { heardMs: 10_000, roundTripMs: 1 }),
    viewOf('gone', 'suspect', { heardMs: 95_000, roundTripMs: 1 }),
    viewOf('never', 'alive'),
  );
  const told = reportedRoundTrips.parse(roundTripsDocument(cluster, 40_000));
  expect(told).toEqual({ ms: { [idOf('near')]: 0.12 } });
  for (const name of NAMES) {
    cluster.views.push(viewOf(name, 'alive', { heardMs: 99_000, roundTripMs: 1 }));
  }
  expect(
    Object.keys(reportedRoundTrips.parse(roundTripsDocument(cluster, 40_000)).ms),
  ).toHaveLength(64);
});

describe('cluster changes', () => {
  let clock: FakeClock;
  let told: string[];
  let notifier: MembershipReporter;
  beforeEach(() => {
    clock = new FakeClock();
    told = [];
    notifier = new MembershipReporter({
      ...{ clock, random: seededRandom(1), cluster },
      sink: {
        add: (_, { name, change }: MemberChange) => void told.push(`${name} ${change}`),
      },
      changed: (kind) => void told.push(kind),
    });
    notifier.start();
  });

  test('are reported immediately, with the resulting view', () => {
    cluster.happens('db', 'died');
    expect(told).toEqual(['db died', 'membership']);
  });

  test('in another zone are left to its members to report', () => {
    cluster.zone = 'top';
    cluster.happens('db', 'died');
    expect(told).toEqual(['membership']);
  });

  test('are not reported after a stop', async () => {
    notifier.stop();
    cluster.happens('db', 'died');
    await clock.advance(120_000);
    expect([told, clock.pendingTimers]).toEqual([[], 0]);
  });

  test('trigger a round-trip report when a returning member is reached', async () => {
    const toldWithin = async (durationMs: number) => {
      told = [];
      await clock.advance(durationMs);
      return told.includes('round-trips');
    };
    await clock.advance(20_000);
    cluster.views = [viewOf('db', 'alive', { heardMs: clock.wallMs() - 15_000 })];
    cluster.happens('db', 'returned');
    expect(await toldWithin(10_000)).toBe(false);
    cluster.views = [viewOf('db', 'alive', { heardMs: clock.wallMs() })];
    expect([await toldWithin(10_000), await toldWithin(10_000)]).toEqual([true, false]);
  });

  test('are polled every ten seconds, and round trips every minute', async () => {
    await clock.advance(10 * 60_000);
    const count = (kind: string) => told.filter((one) => one === kind).length;
    expect([count('membership'), count('round-trips')]).toEqual([60, 10]);
  });
});

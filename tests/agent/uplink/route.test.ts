import { beforeEach, describe, expect, test } from 'vitest';
import type { Relay } from '@/agent/uplink/relays';
import { Route } from '@/agent/uplink/route';
import { FakeClock } from '../../support/fake-clock';

const ONE: Relay = { id: 'one', name: 'relay-1' };
const TWO: Relay = { id: 'two', name: 'relay-2' };

let clock: FakeClock;
let route: Route;
let relays: readonly Relay[];

beforeEach(() => {
  clock = new FakeClock();
  route = new Route(clock);
  relays = [ONE, TWO];
  route.setRelays({
    list: () => relays,
    dial: () => {
      throw new Error('a route opens nothing');
    },
  });
});

/** The routes of the next connection attempts, all of which fail. */
function failures(count: number): string[] {
  return Array.from({ length: count }, () => {
    const way = route.next();
    route.failed(way);
    return way?.name ?? 'direct';
  });
}

describe('the route to the server', () => {
  test('stays direct while that works, regardless of relays', () => {
    for (let round = 0; round < 10; round++) {
      expect(failures(2)).toEqual(['direct', 'direct']);
      expect(route.next()).toBeUndefined();
      route.reached(undefined);
    }
  });

  test('tries each relay after three failures, then returns to direct', () => {
    expect(failures(7)).toEqual([
      'direct',
      'direct',
      'direct',
      'relay-1',
      'relay-2',
      'direct',
      'direct',
    ]);
  });

  test('retries a failed relay after 15 seconds', async () => {
    failures(6);
    await clock.advance(15_000);
    expect(failures(3)).toEqual(['relay-1', 'relay-2', 'direct']);
  });

  test.each([
    [[ONE], 15_000],
    [[ONE], 60_000],
    [[ONE, TWO], 7_500],
    [[ONE, TWO], 60_000],
    [[ONE, TWO, { id: 'three', name: 'relay-3' }], 10_000],
  ])('tries every route in each round with %j and %i ms per attempt', async (given, ms) => {
    relays = given;
    failures(3);
    const round = [...given.map(({ name }) => name), 'direct'];
    for (const expected of [...round, ...round, ...round]) {
      expect(failures(1)).toEqual([expected]);
      await clock.advance(ms);
    }
  });

  test('a relay that failed before a working one is tried again before the direct route', async () => {
    failures(4);
    route.reached(route.next());
    await clock.advance(60_000);
    expect(failures(3)).toEqual(['relay-2', 'relay-1', 'direct']);
  });

  test('keeps a working relay when a better one appears', () => {
    relays = [TWO];
    failures(3);
    route.reached(route.next());
    relays = [ONE, TWO];
    expect(route.next()).toBe(TWO);
    expect(failures(2)).toEqual(['relay-2', 'relay-1']);
  });

  test('returns to direct once the server responds directly', () => {
    failures(3);
    route.reached(route.next());
    route.directAnswers();
    expect(failures(4)).toEqual(['direct', 'direct', 'direct', 'relay-1']);
  });

  test('is direct if no relay is available', () => {
    relays = [];
    expect(new Set(failures(20))).toEqual(new Set(['direct']));
  });
});

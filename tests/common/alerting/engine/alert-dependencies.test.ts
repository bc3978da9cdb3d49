import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Dependencies } from '@/common/alerting/engine/alert-dependencies';
import type { FleetRole } from '@/common/alerting/engine/alert-settings';
import { suppressionText } from '@/common/alerting/engine/suppression';
import { TEST_SEED } from '../../../support/seed';
import { checkOf, HOUR, MINUTE, nodeOf, SECOND, settingsOf, Watchroom } from './fleet';

const DB = 'mysql.answers';
const SHOP = 'http.shop';

function roomWith(...roles: readonly FleetRole[]): Watchroom {
  return new Watchroom(settingsOf({ fleet: { nodes: 45, relays: {}, roles } }));
}

const shop = { id: 'web.shop', needs: ['db.main'], nodeIds: ['web-1', 'web-2'], checks: [SHOP] };
const db = (...nodeIds: string[]) => ({ id: 'db.main', needs: [], nodeIds, checks: [DB] });

describe('a dependent role', () => {
  test('is inhibited by its failing dependency, which alone is notified', () => {
    const room = roomWith(shop, db('db-1'));
    room.see(checkOf('web-1', SHOP, 'critical'));
    room.pass(10 * SECOND);
    room.see(checkOf('db-1', DB, 'critical'), checkOf('web-2', SHOP, 'critical'));
    room.pass(HOUR);
    expect(room.take()).toEqual(['mail problem: mysql.answers is critical on db-1']);
    const holds = room.engine.problems(room.nowMs).map(({ condition, hold }) => {
      return `${condition.nodeName}: ${hold === null ? 'told' : suppressionText(hold, String)}`;
    });
    const why = 'it depends on db.main, where mysql.answers is critical on db-1';
    expect([...holds].sort()).toEqual(['db-1: told', `web-1: ${why}`, `web-2: ${why}`]);
  });

  test('is notified 90 s after its dependency recovers', () => {
    const room = roomWith(shop, db('db-1'));
    room.see(checkOf('db-1', DB, 'critical'), checkOf('web-1', SHOP, 'critical'));
    room.pass(HOUR);
    room.take();
    room.see(checkOf('db-1', DB, 'ok'));
    room.pass(89 * SECOND);
    expect(room.take()).toEqual(['mail recovery: mysql.answers is OK again on db-1']);
    room.pass(MINUTE);
    expect(room.take()).toEqual(['mail problem: http.shop is critical on web-1']);
  });

  test('is not inhibited by a less severe problem, or while another provider is healthy', () => {
    const slight = roomWith(shop, db('db-1'));
    slight.see(checkOf('db-1', DB, 'warning'), checkOf('web-1', SHOP, 'critical'));
    const replicated = roomWith(shop, db('db-1', 'db-2'));
    replicated.see(checkOf('db-1', DB, 'critical'), checkOf('web-1', SHOP, 'critical'));
    for (const room of [slight, replicated]) {
      room.pass(MINUTE);
      expect(room.take().join()).toContain('http.shop is critical on web-1');
    }
    replicated.see(nodeOf('db-2', 'critical'), checkOf('web-2', SHOP, 'critical'));
    replicated.pass(HOUR);
    expect(replicated.take()).toEqual(['mail problem: db-2 is down']);
  });

  test('is not inhibited by an old, acknowledged problem', () => {
    const room = roomWith(shop, db('db-1'));
    room.see(checkOf('db-1', DB, 'critical'));
    room.pass(30 * MINUTE);
    room.see(checkOf('web-1', SHOP, 'critical'));
    room.pass(10 * HOUR);
    const ack = { by: 'ada', atMs: room.nowMs, comment: '', untilMs: null, isSticky: true };
    room.engine.acknowledge('1', ack, room.nowMs);
    expect(room.take().filter((told) => told.includes(SHOP))).toEqual([]);
    room.see(checkOf('web-2', SHOP, 'critical'));
    room.pass(MINUTE);
    expect(room.take()).toEqual(['mail problem: http.shop is critical on web-2']);
  });

  test('considers only the local provider if its node has that role too', () => {
    const room = roomWith(shop, db('web-1', 'web-2'));
    room.see(checkOf('web-1', DB, 'critical'));
    room.see(checkOf('web-1', SHOP, 'critical'), checkOf('web-2', SHOP, 'critical'));
    room.pass(MINUTE);
    expect(room.take()).toEqual([
      'mail problem: mysql.answers is critical on web-1; http.shop is critical on web-2',
    ]);
  });
});

const seed = TEST_SEED;
const NAMES = ['a', 'b', 'c', 'd'];
const some = fc.uniqueArray(fc.constantFrom(...NAMES), { minLength: 1, maxLength: 3 });

/** Arbitrary roles, including dependency cycles and shared checks. */
const roles: fc.Arbitrary<readonly FleetRole[]> = fc.array(
  fc.record({
    id: fc.constantFrom('r.1', 'r.2', 'r.3', 'r.4'),
    needs: fc.uniqueArray(fc.constantFrom('r.1', 'r.2', 'r.3', 'r.4'), { maxLength: 2 }),
    nodeIds: some,
    checks: some.map((names) => names.map((name) => `x.${name}`)),
  }),
  { maxLength: 6 },
);

test(`role dependencies never inhibit all notifications (seed ${seed})`, async () => {
  const wrong = fc.uniqueArray(fc.tuple(fc.constantFrom(...NAMES), fc.constantFrom(...NAMES)), {
    minLength: 1,
    selector: String,
  });
  await fc.assert(
    fc.property(roles, wrong, (all, pairs) => {
      const needs = new Dependencies(all);
      const conditions = pairs.map(([node, check]) => checkOf(node, `x.${check}`, 'critical'));
      for (const condition of conditions) needs.note(condition, 0);
      expect(
        conditions.some((condition) => needs.explaining({ condition, changedMs: 0 }) === null),
      ).toBe(true);
    }),
    { seed, numRuns: 500 },
  );
});

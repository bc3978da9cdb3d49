import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Condition } from '@/common/alerting/alert';
import { TEST_SEED } from '../../../support/seed';
import { checkOf, HOUR, nodeOf, SECOND, START_MS, Watchroom } from './fleet';

const seed = TEST_SEED;
const numRuns = Math.ceil(Number(process.env.OPSBRO_TEST_ROUNDS ?? 660) / 10);

/** Updates for several subjects, with increasing timestamps. */
const words: fc.Arbitrary<readonly Condition[]> = fc
  .array(
    fc.record({
      node: fc.constantFrom('n1', 'n2', 'n3'),
      check: fc.constantFrom(null, 'linux.disks', 'linux.memory'),
      severity: fc.constantFrom('ok' as const, 'warning' as const, 'critical' as const),
    }),
    { minLength: 1, maxLength: 12 },
  )
  .map((states) =>
    states.map(({ node, check, severity }, at) => {
      const about = { order: at + 1, sinceMs: START_MS + at };
      return check === null ? nodeOf(node, severity, about) : checkOf(node, check, severity, about);
    }),
  );

function isLast(all: readonly Condition[], at: number): boolean {
  return all.findLastIndex(({ key }) => key === all[at]?.key) === at;
}

/** Whether a subject recovers from a problem and then fails again. */
function hasRelapse(all: readonly Condition[]): boolean {
  return all.some(({ key, severity }, at) => {
    const fails = (other: Condition) => other.key === key && other.severity !== 'ok';
    return severity === 'ok' && all.slice(0, at).some(fails) && all.slice(at).some(fails);
  });
}

/** All notifications when the updates arrive in this order, one second apart. */
function heard(conditions: readonly Condition[]) {
  const room = new Watchroom();
  for (const condition of conditions) {
    room.see(condition);
    room.pass(SECOND);
  }
  room.pass(3 * HOUR);
  return room.sent.map(({ message }) => ({
    id: message.id,
    kind: message.kind,
    titles: message.incidents.map(({ title }) => title).sort(),
    changes: message.incidents.flatMap(({ changes }) => changes.map((one) => one.url)).sort(),
  }));
}

test(`i) notifications do not depend on the arrival order of reports (seed ${seed})`, async () => {
  // Keep only a node's last update: seeing it return legitimately gives its checks a grace period.
  const shuffled = words
    .map((all) => all.filter((one, at) => one.kind === 'check' || isLast(all, at)))
    .chain((all) =>
      fc.tuple(fc.constant(all), fc.shuffledSubarray([...all], { minLength: all.length })),
    );
  await fc.assert(
    fc.property(shuffled, ([inOrder, mixed]) => {
      // A relapse reopens its own incident, so the grouping shows whether the recovery was seen.
      const compared = (all: readonly Condition[]) =>
        heard(all).map((one) => (hasRelapse(inOrder) ? { ...one, id: '', titles: [] } : one));
      expect(compared(mixed)).toEqual(compared(inOrder));
    }),
    { seed, numRuns },
  );
});

test(`j) a problem already resolved on arrival is not notified (seed ${seed})`, async () => {
  await fc.assert(
    fc.property(words, (all) => {
      const newest = new Map(all.map((condition) => [condition.key, condition]));
      const last = [...newest.values()];
      const room = new Watchroom();
      room.see(...last);
      room.pass(HOUR);
      room.take();
      for (const old of all.filter((condition) => !last.includes(condition))) {
        room.see(old);
        room.pass(20 * SECOND);
      }
      expect(room.take()).toEqual([]);
    }),
    { seed, numRuns },
  );
});

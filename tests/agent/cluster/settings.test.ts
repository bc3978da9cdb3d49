// @module-tag loopback
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ClusterRig, type RiggedMember, stateOf } from './cluster-rig';

let rig: ClusterRig;
beforeEach(() => {
  rig = new ClusterRig();
});
afterEach(() => rig.end());

const WITHIN = { timeout: 30_000, interval: 50 };

test('the profile sets the pace: wan probes every three seconds, local every second', async () => {
  const probesOf = ({ cluster }: RiggedMember) => cluster.requireGossip().gossip.counters.probes;
  const near = await rig.start('near');
  const far = await rig.start('far', { profile: 'wan', seeds: [near.api.cluster().address] });
  await expect.poll(() => probesOf(near), WITHIN).toBeGreaterThanOrEqual(5);
  expect(probesOf(far)).toBeGreaterThan(0);
  expect(probesOf(far)).toBeLessThan(probesOf(near) - 1);
});

test('the dead are kept for as long as forgetAfter says', async () => {
  const first = await rig.start('first');
  const gone = await rig.start('gone', { seeds: [first.api.cluster().address] });
  await expect.poll(() => stateOf(first, gone), WITHIN).toBe('alive');
  await gone.cluster.stop();
  await expect.poll(() => stateOf(first, gone), WITHIN).toBe('dead');
  await first.cluster.stop();
  const keeping = await rig.start('first');
  expect(stateOf(keeping, gone)).toBe('dead');
  await keeping.cluster.stop();
  expect(stateOf(await rig.start('first', { forgetAfterMs: 1 }), gone)).toBeUndefined();
});

import { expect, test } from 'vitest';
import { HandoverWorld, subjectOf } from '../../../simulation/alerting/handover-world';

/** The alerts whose last message to the channel was not their end. */
function unendedOf({ received }: HandoverWorld): string[] {
  const last = new Map<string, string>();
  for (const { id, changes } of received.flatMap(({ message }) => message.incidents))
    for (const change of changes)
      last.set(`#${id} ${subjectOf(change)}`, change.isGone ? 'ok' : change.to);
  return [...last].flatMap(([subject, severity]) => (severity === 'ok' ? [] : subject));
}

/** With a delay, the agent's outdated copy of the alert arrives while the recovery is in its group wait. */
test.each([0, 3_000])(
  'every notified alert ends after a node flaps, stays down and notifies by itself: log %i ms late',
  async (uploadDelayMs) => {
    await using world = await HandoverWorld.start();
    const { node } = world;
    await world.pass(90);
    for (let count = 0; count < 4; count++) {
      node.process.crash();
      await world.pass(75);
      node.start();
      await world.pass(45);
    }
    node.process.crash();
    await world.pass(720);
    node.isCut = true;
    node.uploadDelayMs = uploadDelayMs;
    node.faults.add('disk');
    node.start();
    await world.pass(100);
    node.isCut = false;
    world.heal(node, 'disk');
    await world.pass(300);

    expect(world.titles).toContainEqual(expect.stringMatching(/^server .*web-1 is (down|not)/));
    expect(world.titles).toContainEqual(expect.stringMatching(/^web-1 problem/));
    expect(unendedOf(world)).toEqual([]);
    const members = (await world.alerts()).flatMap((alert) => alert.members);
    expect(members.filter(({ why }) => /pending|not sent/.test(why))).toEqual([]);
  },
);

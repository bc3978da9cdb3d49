import { expect, test } from 'vitest';
import type { TimelineKind } from '@/common/fleet/timeline';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { HandoverWorld } from '../../simulation/alerting/handover-world';

const POWER_CUT = 'rebooted without a clean shutdown: it crashed, lost power or was reset';
const CLEAN = 'rebooted after a clean shutdown';

async function addEvent(world: HandoverWorld, kind: TimelineKind, text: string): Promise<void> {
  const { database, clock, node } = world;
  const entry = { kind, text, atMs: clock.wallMs(), nodeId: node.id, actor: 'agent' };
  await createTimelineStore(database).add(database, [entry]);
}

/** @param delaySeconds how much later than the check's status the event arrives */
async function reboot(world: HandoverWorld, downSeconds: number, text: string, delaySeconds = 0) {
  world.node.process.crash();
  await world.pass(downSeconds);
  if (downSeconds > 30) await addEvent(world, 'node-silent', 'has not reported for 30 s');
  world.node.uncleanReboot = text === CLEAN ? '' : text;
  world.node.start();
  await world.pass(delaySeconds);
  await addEvent(world, 'host-rebooted', text);
  await world.pass(130);
}

function textsOf({ received }: HandoverWorld): string[] {
  return received.flatMap(({ message }) =>
    message.incidents.flatMap(({ changes }) => changes.map(({ to, text }) => `${to}: ${text}`)),
  );
}

async function startWorld(): Promise<HandoverWorld> {
  const world = await HandoverWorld.start();
  await world.pass(60);
  return world;
}

const DOWN = expect.stringMatching(/^critical: /);

test('a long outage is one alert that names the reboot, and a later short one has its own', async () => {
  await using world = await startWorld();
  await reboot(world, 90, POWER_CUT);
  world.server.crash();
  await world.pass(5);
  world.startServer();
  await world.pass(300);
  const outage = [DOWN, `ok: is reporting; it ${POWER_CUT}`];
  expect(textsOf(world)).toEqual(outage);

  await reboot(world, 10, POWER_CUT);
  world.node.uncleanReboot = '';
  await world.pass(40);
  expect(textsOf(world)).toEqual([
    ...outage,
    `warning: the host ${POWER_CUT}`,
    'ok: still running',
  ]);
});

test('a reboot that the recovery could not name has an alert of its own', async () => {
  await using world = await startWorld();
  await reboot(world, 90, POWER_CUT, 40);
  expect(textsOf(world)).toEqual([DOWN, 'ok: is reporting', `warning: the host ${POWER_CUT}`]);
});

test('a short clean reboot is not notified, nor named by the recovery of a later outage', async () => {
  await using world = await startWorld();
  await reboot(world, 10, CLEAN);
  expect(textsOf(world)).toEqual([]);
  world.node.process.crash();
  await world.pass(90);
  await addEvent(world, 'node-silent', 'has not reported for 30 s');
  world.node.start();
  await world.pass(40);
  expect(textsOf(world)).toEqual([DOWN, 'ok: is reporting']);
});

test('a node that is down lists only the remediations just before its last report', async () => {
  await using world = await startWorld();
  await addEvent(world, 'rule-fixed', 'created /etc/motd');
  await world.pass(90);
  await addEvent(world, 'rule-fixed', 'added a firewall rule');
  world.node.process.crash();
  await world.pass(90);
  const [incident] = world.received.flatMap(({ message }) => message.incidents);
  expect(incident?.related).toEqual(['Added a firewall rule on web-1']);
});

import { afterEach, expect, test } from 'vitest';
import { AwayZone } from './fallback-zone';

let zone: AwayZone;
afterEach(() => zone.end());

async function start() {
  zone = new AwayZone(4);
  zone.announcerId = zone.agent(1).id;
  for (const agent of zone.agents) agent.alerts.configStore.take(agent.orders());
  await zone.pass(10);
}
const rejection = (code = '', hasResponded = true) => ({ text: 'No.', code, hasResponded });
const sent = () => zone.take().map((line) => line.replace(/^web-\d /, ''));

test.each([
  ['server-failure', true, []],
  ['', true, ['problem: the OpsBro server is unreachable']],
  ['', false, ['problem: the OpsBro server is unreachable']],
])(
  'connected agents notify while no report is accepted (%j, %s)',
  async (code, responds, outage) => {
    await start();
    for (const agent of zone.agents) agent.rejection = rejection(code, responds);
    zone.agent(3).fail('linux.disks');
    await zone.pass(300);
    expect(sent()).toEqual(['problem: linux.disks is critical on web-3', ...outage]);
    if (responds) expect(zone.told.incidents).toEqual([]);

    for (const agent of zone.agents) agent.rejection = undefined;
    await zone.pass(300);
    expect(sent()).toEqual([]);
    expect(zone.told.told).toHaveLength(1 + outage.length);
  },
);

test.each([
  [1, 'quarantined'],
  [2, 'quarantined'],
  [3, 'quarantined'],
  [1, ''],
  [4, ''],
])(
  'the checks of agent %i are notified while only its reports are rejected (%j)',
  async (number, code) => {
    await start();
    const [agent, other] = [zone.agent(number), zone.agent((number % 4) + 1)];
    agent.rejection = rejection(code);
    for (const each of [agent, other]) each.fail('linux.disks');
    await zone.pass(600);
    expect(sent()).toEqual([`problem: linux.disks is critical on ${agent.name}`]);
    agent.heal('linux.disks');
    await zone.pass(120);
    expect(sent()).toEqual([`recovery: linux.disks is OK again on ${agent.name}`]);
    expect(zone.told.incidents).toEqual([]);

    agent.rejection = undefined;
    await zone.pass(8);
    expect(zone.told.told).toHaveLength(1);
    agent.fail('linux.memory');
    await zone.pass(300);
    expect(sent()).toEqual([]);
  },
);

test.each([
  ['a short rejection', '', 50],
  ['an agent that reconnects late', '', 140],
  ['the host that an admin did not select', 'replaced', 900],
])('%s sends nothing', async (_, code, seconds) => {
  await start();
  zone.agent(1).fail('linux.disks');
  zone.agent(1).rejection = rejection(code);
  await zone.pass(seconds);
  zone.agent(1).rejection = undefined;
  await zone.pass(300);
  expect(sent()).toEqual([]);
});

test.each([
  [60, []],
  [180, ['problem: the OpsBro server is unreachable']],
])('a failed server that is also down for %i s', async (seconds, expected) => {
  await start();
  for (const agent of zone.agents) agent.rejection = rejection('server-failure');
  await zone.pass(600);
  for (const agent of zone.agents) agent.rejection = rejection('', false);
  await zone.pass(seconds);
  expect(sent()).toEqual(expected);
});

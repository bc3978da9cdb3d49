import { describe, expect, test } from 'vitest';
import { grouped } from '@/common/base/grouped';
import { HandoverWorld, subjectOf } from '../../../simulation/alerting/handover-world';

/** Each alert's messages about a subject, such as `web-1 problem, server recovery`. */
function historyOf({ received }: HandoverWorld, subject: string): string[] {
  const parts = received.flatMap(({ by, message }) =>
    message.incidents.flatMap(({ id, changes, closedMs }) => {
      const change = changes.find((one) => subjectOf(one).endsWith(` ${subject}`));
      const end = change?.isGone ? 'closed' : 'recovery';
      return change ? { id, text: `${by} ${closedMs === null ? 'problem' : end}` } : [];
    }),
  );
  return [...grouped(parts, ({ id }) => id).values()].map((own) =>
    own.map(({ text }) => text).join(', '),
  );
}

async function restartAgent(world: HandoverWorld, downSeconds = 3): Promise<void> {
  world.node.process.crash();
  await world.pass(downSeconds);
  world.node.start();
}

/** The restarted agent connects a little late, so its first statuses go to the end of its backlog. */
async function returnWithBacklog(world: HandoverWorld): Promise<void> {
  await restartAgent(world);
  await world.pass(5);
  world.startServer();
  await world.pass(150);
}

async function statusesOf(world: HandoverWorld): Promise<string[]> {
  return (await world.alerts()).flatMap(({ members }) => members.map(({ why }) => why));
}

describe('an agent that crashes', () => {
  test('does not notify again after it uploaded its log to a server whose disk is full', async () => {
    await using world = await HandoverWorld.start();
    world.isDiskFull = true;
    world.node.faults.add('billing.service');
    await world.pass(120);
    await restartAgent(world);
    await world.pass(120);
    world.isDiskFull = false;
    await world.pass(120);
    world.heal(world.node, 'billing.service');
    await world.pass(60);
    expect(historyOf(world, 'billing.service')).toEqual(['web-1 problem, server recovery']);
  });

  test.each(['before', 'after'] as const)(
    'just %s a message arrives sends it once, with the same IDs',
    async (when) => {
      await using world = await HandoverWorld.start({ groupWaitMs: 0 });
      world.server.crash();
      world.node.faults.add('disk');
      world.crashesSender = when;
      await world.pass(100, () => !world.node.process.isUp);
      world.node.start();
      await world.pass(100);
      expect(historyOf(world, 'disk')).toEqual(['web-1 problem']);
    },
  );

  test.each(['web-1', 'server'])('during a message still gets it closed, by %s', async (by) => {
    await using world = await HandoverWorld.start();
    world.server.crash();
    world.node.faults.add('disk');
    world.crashesSender = 'after';
    await world.pass(100, () => !world.node.process.isUp);
    world.heal(world.node, 'disk');
    if (by === 'server') world.startServer();
    world.node.start();
    await world.pass(120);
    expect(historyOf(world, 'disk')).toEqual([`web-1 problem, ${by} recovery`]);
  });

  test('during a recovery notifies of the relapse', async () => {
    await using world = await HandoverWorld.start();
    world.server.crash();
    world.node.faults.add('disk');
    await world.pass(180);
    world.heal(world.node, 'disk');
    world.crashesSender = 'after';
    await world.pass(100, () => !world.node.process.isUp);
    world.node.faults.add('disk');
    world.node.start();
    await world.pass(100);
    expect(historyOf(world, 'disk')).toEqual(['web-1 problem, web-1 recovery, web-1 problem']);
  });

  test('just after it reported a problem does not report it as OK', async () => {
    await using world = await HandoverWorld.start();
    await world.pass(70);
    world.node.faults.add('disk');
    world.node.process.crashesAfterChangeMs = 500;
    await world.pass(20, () => !world.node.process.isUp);
    world.node.start();
    expect(world.node.process.checks.report('disk').state).toBe('critical');
  });
});

describe('outdated statuses', () => {
  test.each(['disk', 'billing.service', 'backup.service'] as const)(
    "behind a restarted agent's long backlog do not close the alert of %s",
    async (fault) => {
      await using world = await HandoverWorld.start({ groupWaitMs: 0 });
      world.server.crash();
      await world.pass(2_400);
      world.node.faults.add(fault);
      await world.pass(60);
      await returnWithBacklog(world);
      expect(historyOf(world, fault)).toEqual(['web-1 problem']);
    },
  );

  test.each(['disk', 'billing.service', 'backup.service'] as const)(
    'that lack a check which began to apply during the outage do not close the alert of %s',
    async (fault) => {
      await using world = await HandoverWorld.start({ groupWaitMs: 0 });
      world.server.crash();
      const check = { disk: 'disk', 'billing.service': 'services' }[fault] ?? 'failed';
      await world.database.query('DELETE FROM "NodeCheck" WHERE "check" = $1', [`test.${check}`]);
      world.node.faults.add(fault);
      await world.pass(150);
      world.startServer();
      // Over a slow link, the log and reports without this check arrive long before its status.
      const { id: nodeId, process } = world.node;
      world.node.isCut = true;
      await world.server.agents.recordNotifications(nodeId, process.alerts.configStore.unreported);
      for (let report = 0; report < 6; report++) {
        await world.server.ingest({ nodeId }, []);
        await world.pass(5);
      }
      world.node.isCut = false;
      await world.pass(180);
      expect(historyOf(world, fault)).toEqual(['web-1 problem']);
    },
  );

  test('do not open an alert that an agent has resolved', async () => {
    await using world = await HandoverWorld.start({ groupWaitMs: 0 });
    world.node.faults.add('disk');
    await world.pass(30);
    world.server.crash();
    await world.pass(600);
    world.heal(world.node, 'disk');
    await world.pass(400);
    await returnWithBacklog(world);
    expect(historyOf(world, 'disk')).toEqual(['server problem, web-1 recovery']);
  });

  test("from an earlier outage do not resolve a restarting peer's alert", async () => {
    await using world = await HandoverWorld.start({ nodes: 3 });
    world.isDiskFull = true;
    await world.pass(100);
    const peer = world.nodes.find(({ process }) => process.alerts.status().by === 'member');
    world.isDiskFull = false;
    peer.faults.add('disk');
    await world.pass(60);
    world.server.crash();
    peer.process.crash();
    await world.pass(50);
    peer.start();
    await world.pass(120);
    expect(historyOf(world, 'disk')).toEqual(['server problem']);
  });

  test('delay a recovery by at most 90 seconds if the clock of the node was set back', async () => {
    await using world = await HandoverWorld.start();
    world.node.faults.add('disk');
    await world.pass(30);
    world.node.clockOffsetMs = -7_200_000;
    // The agent must find the problem again, or it would attribute the recovery to the step.
    await world.pass(15);
    world.heal(world.node, 'disk');
    await world.pass(120);
    expect(historyOf(world, 'disk')).toEqual(['server problem, server recovery']);
  });
});

describe('a recovery that was queued when the server crashed', () => {
  const recoveredIn = ({ received }: HandoverWorld) =>
    received
      .flatMap(({ message }) => message.incidents.flatMap(({ changes }) => changes))
      .filter(({ to }) => to === 'ok')
      .map(subjectOf);

  /** @param alsoFails a problem that starts at the same time as the recovery */
  async function crashWithRecovery(world: HandoverWorld, fault, alsoFails?): Promise<void> {
    world.node.faults.add(fault);
    await world.pass(120);
    world.heal(world.node, fault);
    if (alsoFails) world.node.faults.add(alsoFails);
    world.crashesSender = 'before';
    await world.pass(100, () => !world.server.isUp);
  }

  test.each([
    ['disk', 0, 30],
    ['disk', 240, 30],
    ['disk', 240, 600],
    ['billing.service', 240, 30],
    ['backup.service', 0, 600],
  ] as const)(
    'is not sent while %s fails again (node away %i s, server %i s longer)',
    async (fault, cutSeconds, downSeconds) => {
      await using world = await HandoverWorld.start();
      await crashWithRecovery(world, fault);
      world.node.faults.add(fault);
      await world.pass(100 + downSeconds);
      world.node.isCut = cutSeconds > 0;
      world.startServer();
      await world.pass(cutSeconds);
      world.node.isCut = false;
      await world.pass(240);
      expect(recoveredIn(world), world.titles.join('\n')).not.toContain(`web-1 ${fault}`);
      world.heal(world.node, fault);
      await world.pass(120);
      for (const history of historyOf(world, fault)) expect(history).toMatch(/recovery$/);
    },
  );

  test.each([
    [1, 'disk', 5],
    [1, 'billing.service', 20],
    [1, 'backup.service', 45],
    [3, 'disk', 20],
    [3, 'billing.service', 20],
  ] as const)(
    'is not sent after a short outage (%i nodes with %s, %i s)',
    async (nodes, fault, downSeconds) => {
      await using world = await HandoverWorld.start({ nodes });
      for (const { faults } of world.nodes) faults.add(fault);
      await crashWithRecovery(world, fault);
      world.node.faults.add(fault);
      await world.pass(30 + downSeconds);
      world.startServer();
      await world.pass(240);
      expect(recoveredIn(world), world.titles.join('\n')).toEqual([]);
      for (const node of world.nodes) world.heal(node, fault);
      await world.pass(120);
      expect(recoveredIn(world)).toHaveLength(nodes);
    },
  );

  test.each([
    ['disk', 'same', 'fails again'],
    ['backup.service', 'same', 'fails again'],
    ['disk', 'same', 'is away'],
    ['billing.service', 'same', 'is away'],
    ['disk', 'earlier', 'is away'],
    ['backup.service', 'earlier', 'is away'],
  ] as const)(
    'of one node with %s waits without the problem in the %s message, if that node %s',
    async (fault, place, fate) => {
      await using world = await HandoverWorld.start({ nodes: 3, groupWaitMs: 0 });
      const [first, second, third] = world.nodes;
      const changesOf = (name: string) =>
        world.received
          .flatMap(({ message }) => message.incidents.flatMap(({ changes }) => changes))
          .filter((change) => subjectOf(change) === `${name} ${fault}`)
          .map(({ to }) => to);
      for (const node of [first, second]) node.faults.add(fault);
      await world.pass(60, () => changesOf('web-1').length > 0 && changesOf('web-2').length > 0);
      world.isChannelDown = true;
      if (place === 'same') world.heal(first, fault);
      third.faults.add(fault);
      await world.pass(place === 'same' ? 0 : 45);
      world.heal(first, fault);
      await world.pass(85);
      world.server.crash();
      if (fate === 'is away') first.process.crash();
      else first.faults.add(fault);
      await world.pass(30);
      world.isChannelDown = false;
      world.startServer();
      await world.pass(180);
      expect(changesOf('web-3'), world.titles.join('\n')).toEqual(['critical']);
      expect(changesOf('web-1')).not.toContain('ok');
      first.start();
      for (const node of world.nodes) world.heal(node, fault);
      await world.pass(300);
      for (const { name } of world.nodes) expect(changesOf(name).at(-1)).toBe('ok');
    },
  );

  test('stays behind the undelivered messages of its alert', async () => {
    await using world = await HandoverWorld.start({ nodes: 3 });
    const [first, second, third] = world.nodes;
    world.isChannelDown = true;
    for (const node of [first, second]) node.faults.add('disk');
    await world.pass(60);
    world.heal(first, 'disk');
    third.faults.add('backup.service');
    await world.pass(70);
    world.heal(second, 'disk');
    await world.pass(40);
    world.server.crash();
    first.process.crash();
    await world.pass(20);
    world.isChannelDown = false;
    world.startServer();
    await world.pass(180);
    expect(historyOf(world, 'backup.service')).toEqual(['server problem']);
    expect(recoveredIn(world)).toEqual([]);
    first.start();
    await world.pass(200);
    expect(recoveredIn(world)).toEqual(expect.arrayContaining(['web-1 disk', 'web-2 disk']));
    expect(historyOf(world, 'disk')).toEqual([expect.stringMatching(/recovery$/)]);
  });

  test('is sent once the node reports, and holds back no problem meanwhile', async () => {
    await using world = await HandoverWorld.start();
    await crashWithRecovery(world, 'disk', 'backup.service');
    world.node.process.crash();
    await world.pass(30);
    world.startServer();
    await world.pass(240);
    expect(historyOf(world, 'node')).toEqual(['server problem']);
    expect(historyOf(world, 'disk')).toEqual(['server problem']);
    world.node.start();
    await world.pass(120);
    expect(historyOf(world, 'disk')).toEqual(['server problem, server recovery']);
    expect(historyOf(world, 'backup.service')).toEqual(['server problem']);
  });

  test('is sent after an hour if the node stays away', async () => {
    await using world = await HandoverWorld.start();
    await crashWithRecovery(world, 'disk');
    world.node.process.crash();
    await world.pass(3_500);
    world.startServer();
    await world.pass(60);
    expect(historyOf(world, 'disk')).toEqual(['server problem']);
    await world.pass(90);
    expect(historyOf(world, 'disk')).toEqual(['server problem, server recovery']);
  });
});

describe('the closing message', () => {
  test('is sent although an agent ended the alert without knowing of its notification', async () => {
    await using world = await HandoverWorld.start();
    await world.pass(90);
    await restartAgent(world, 35);
    const isKnown = () => world.node.process.alerts.configStore.config.told.incidents.length > 0;
    await world.pass(10, isKnown);
    world.node.isCut = true;
    await world.pass(720);
    world.node.isCut = false;
    await world.pass(120);
    expect(historyOf(world, 'node')).toEqual(['server problem, server recovery']);
    expect(await statusesOf(world)).not.toContain('resolved notification pending');
  });

  test('follows a queued problem message that arrives after the recovery from an agent', async () => {
    await using world = await HandoverWorld.start();
    world.node.faults.add('disk');
    world.crashesSender = 'before';
    await world.pass(30);
    // The agent's message then differs from the queued one.
    world.node.faults.add('backup.service');
    await world.pass(150);
    world.heal(world.node, 'disk');
    await world.pass(60);
    world.startServer();
    await world.pass(120);
    expect(historyOf(world, 'disk')).toEqual([
      'web-1 problem, web-1 recovery, server problem, server recovery',
    ]);
  });

  test('of a node comes from the agent that takes over while reports are rejected', async () => {
    await using world = await HandoverWorld.start({ nodes: 3 });
    world.isDiskFull = true;
    await world.pass(100);
    const notifier = world.nodes.find(({ process }) => process.alerts.status().by === 'self');
    notifier.process.crash();
    await world.pass(90);
    notifier.start();
    await world.pass(150);
    expect(historyOf(world, 'node')).toEqual([expect.stringMatching(/ problem, web-. recovery$/)]);
  });

  test('is not forgotten by a notifier that continues only some alerts', async () => {
    await using world = await HandoverWorld.start({ nodes: 3 });
    for (const node of world.nodes) node.isCut = true;
    await world.pass(100);
    const notifier = world.nodes.find(({ process }) => process.alerts.status().by === 'self');
    const peer = world.nodes.find((node) => node !== notifier);
    peer.faults.add('disk');
    await world.pass(40);
    // The server serves the peer again, so the notifier continues only its own alerts.
    peer.isCut = false;
    notifier.faults.add('backup.service');
    await world.pass(200);
    const { incidents } = notifier.process.alerts.configStore.unreported;
    const checks = incidents.flatMap(({ subjects }) => subjects.map((one) => one.condition.check));
    expect(checks).toEqual(expect.arrayContaining(['test.disk', 'test.failed']));
  });

  test('of a duplicate names the alert that continues', async () => {
    await using world = await HandoverWorld.start();
    world.node.faults.add('billing.service');
    await world.pass(30, () => world.node.process.checks.report('services').state === 'critical');
    await world.pass(1);
    world.node.isCut = true;
    await world.pass(150);
    world.node.isCut = false;
    await world.pass(240);
    expect(historyOf(world, 'billing.service')).toEqual([
      'server problem',
      'web-1 problem, server closed',
    ]);
    expect(world.titles.join()).toContain(
      'duplicate alert for billing.service (test.services) on web-1, merged into #1',
    );
    expect([...world.titles, ...(await statusesOf(world))].join()).not.toContain('monitored');
  });

  test.each([
    [1, ['server problem, server recovery'], 'OK'],
    [8, ['server problem'], 'resolved notification not sent'],
  ])(
    'of an alert that 0.4.0 left pending is sent within a week: day %i',
    async (days, history, status) => {
      await using world = await HandoverWorld.start();
      world.node.faults.add('disk');
      await world.pass(30);
      world.server.crash();
      world.heal(world.node, 'disk');
      await world.pass(20);
      const { database, clock } = world;
      await database.query(
        `UPDATE "AlertIncident" SET "isSettled" = true, "closedAt" = $1, severity = 'ok', open = 0`,
        [new Date(clock.wallMs() - days * 86_400_000)],
      );
      await database.query(
        `UPDATE "AlertMember" SET severity = 'ok', "changedAt" = $1,
         condition = condition || jsonb_build_object('severity', 'ok', 'sinceMs', $2::float8)`,
        [new Date(clock.wallMs()), clock.wallMs() - 15_000],
      );
      world.startServer();
      await world.pass(60);
      expect(historyOf(world, 'disk')).toEqual(history);
      expect(await statusesOf(world)).toEqual([status]);
    },
  );
});

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { pickCheckStatus } from '@/common/monitoring/check-status';
import { requestAck } from '@/server/alerting/incidents/ack-store';
import { findDriftedRules } from '@/server/alerting/incidents/drifted-rule-queries';
import { changesAround } from '@/server/alerting/incidents/related-changes';
import { addRuleEvents } from '@/server/compliance/rule-event-store';
import { saveStatuses } from '@/server/monitoring/checks/check-status-store';
import { findVitalStates } from '@/server/monitoring/checks/vital-state-queries';
import { saveTexts } from '@/server/packs/revision-store';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { checkFile } from '../../agent/monitoring/checks/check-file';
import { RunningChecks } from '../../agent/monitoring/checks/running-checks';
import { backedUp, later } from '../../packs/proxmox/backed-up';
import { shippedPack } from '../../support/pack-parameters';
import { AlertRig } from './alert-rig';

let rig: AlertRig;
beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose]());
beforeEach(async () => {
  await rig.reset();
  await rig.addNodes('db-1');
  await rig.addChannel('ops');
  await rig.route('ops');
});

/** Runs the built-in disk check on this usage, and returns the changes in each notification. */
function reporting(agent = new RunningChecks(shippedPack('linux'))) {
  const notify = notifying(agent, 'linux.disks');
  return async (usage: Record<string, number>) => {
    agent.data = {
      diskusage: Object.fromEntries(
        Object.entries(usage).map(([name, pct_used]) => [name, { pct_used }]),
      ),
    };
    await agent.collect(2);
    return notify();
  };
}

/** Reports the status of a check, and returns the changes in each notification. */
function notifying(agent: RunningChecks, check: string) {
  let sequence = 1;
  return async () => {
    const status = {
      check,
      ...pickCheckStatus(agent.runner.report(check)),
      explanationJson: '',
    };
    const origin = { nodeId: 'db-1', epoch: 'run', currentEpoch: 'run', sequence: ++sequence };
    await saveStatuses(rig.database, [{ origin, statuses: [status] }]);
    await rig.pass(60_000);
    await rig.pass(60_000);
    await rig.restart();
    return rig.receiver.messages.splice(0).map(({ incidents }) =>
      incidents
        .flatMap(({ changes }) => changes)
        .map(({ item, to, isGone }) => `${item ?? 'check'} ${isGone ? 'closed' : to}`)
        .sort(),
    );
  };
}

test('each mount is notified once, and one that disappears does not recover', async () => {
  const report = reporting();
  expect(await report({ '/': 10, '/a:b': 100 })).toEqual([['/a:b critical']]);
  expect(await report({ '/': 90, '/a:b': 100 })).toEqual([['/ warning']]);
  expect(await report({ '/': 90 })).toEqual([['/a:b closed']]);
  expect(await report({ '/': 10 })).toEqual([['/ ok']]);
});

test('beside a pending item, others fail and recover, and a lost list is notified', async () => {
  const pve = await backedUp();
  const notify = notifying(pve.checks, 'proxmox.backup-age');
  const after = async (change: () => unknown) => {
    change();
    await later(pve);
    return [...(await notify()), ...(await notify())];
  };
  const { volumes, storage } = pve;
  expect(await after(() => pve.guest(101))).toEqual([]);
  expect(await after(() => Object.assign(pve, { volumes: [] }))).toEqual([['VM 100 warning']]);
  expect(await after(() => Object.assign(pve, { volumes }))).toEqual([['VM 100 ok']]);
  const list = 'backup list of pbs';
  expect(await after(() => Object.assign(pve, { storage: [] }))).toEqual([[`${list} unknown`]]);
  expect(await after(() => Object.assign(pve, { storage }))).toEqual([[`${list} ok`]]);
  expect(pve.states('backup-age')['VM 101']).toBe('pending');
});

test('200 failing items are one message', async () => {
  const usage = Object.fromEntries(Array.from({ length: 200 }, (_, at) => [`/srv/${at}`, 100]));
  expect(await reporting()(usage)).toHaveLength(1);
});

test('an alert from an agent without items does not recover when the agent is upgraded', async () => {
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.look();
  expect(rig.receiver.messages.splice(0)).toHaveLength(1);
  const agent = new RunningChecks(shippedPack('linux'));
  // The upgraded agent has the same clock, by which its results are newer than the alert.
  agent.clock.jumpWall(rig.clock.wallMs() + 60_000 - agent.clock.wallMs());
  const report = reporting(agent);
  expect(await report({ '/': 10, '/data': 100 })).toEqual([['/data critical']]);
  expect((await report({ '/': 10, '/data': 10 })).flat().sort()).toEqual(['/data ok', 'check ok']);
});

/** Acknowledges a disk alert of an agent without items, and upgrades the agent. */
async function upgradedWithAlert(severity: 'warning' | 'critical') {
  const linux = shippedPack('linux');
  const old = { ...checkFile('disks', `summary: Disks\n${severity}_if: "True"`), pack: 'linux' };
  const agent = new RunningChecks({ ...linux, files: { ...linux.files, checks: [old] } });
  const report = reporting(agent);
  expect(await report({})).toEqual([[`check ${severity}`]]);
  const ack = { by: 'ada', atMs: rig.clock.wallMs(), comment: '', untilMs: null, isSticky: false };
  const { id } = await rig.database.prisma.alertIncident.findFirstOrThrow();
  await requestAck(rig.database, String(id), ack);
  await rig.look();
  rig.receiver.messages.length = 0;
  agent.pack = linux;
  agent.restart();
  return { report, agent };
}

test.each([
  ['one item fails', [{ '/': 100, '/a': 10 }]],
  ['two items fail', [{ '/': 100, '/a': 100 }]],
  ['an item is less severe', [{ '/': 100, '/a': 90 }]],
  ['the item then improves', [{ '/': 100 }, { '/': 90 }, { '/': 90 }]],
  [
    'one of two items then recovers',
    [
      { '/': 100, '/a': 100 },
      { '/': 100, '/a': 10 },
    ],
  ],
])('an acknowledged alert survives an agent upgrade if %s', async (_, usages) => {
  const { report, agent } = await upgradedWithAlert('critical');
  for (const usage of usages) {
    expect(await report(usage)).not.toContainEqual([expect.stringMatching(/^\//)]);
    agent.restart();
  }
  expect(await rig.database.prisma.alertIncident.findMany()).toMatchObject([
    { standing: 'acknowledged', closedAt: null },
  ]);
  expect(await report({ '/': 10, '/a': 10 })).toEqual([['check ok']]);
});

test('an acknowledgement from before an upgrade hides no new or worse problem', async () => {
  const { report } = await upgradedWithAlert('warning');
  expect(await report({ '/': 90, '/a': 90, '/b': 10 })).toEqual([]);
  expect(await report({ '/': 90, '/a': 10, '/b': 90 })).toEqual([['/b warning']]);
  expect(await report({ '/': 90, '/a': 90, '/b': 90 })).toEqual([['/a warning']]);
  expect(await report({ '/': 100, '/a': 90, '/b': 90 })).toEqual([['check critical']]);
  expect(await report({ '/': 10, '/a': 90, '/b': 90 })).toEqual([['check ok']]);
});

test('a notification lists only the revisions that can affect its check, newest first', async () => {
  const paths = [
    'linux/parameters',
    'monitors/targets/shop',
    'shop/compliance/logs',
    'redis/parameters',
    'linux/checks/cpu',
    'redis/parameter-overrides',
    'linux/parameter-overrides',
  ];
  for (const [index, path] of paths.entries()) {
    const [number, at] = [index + 1, new Date(rig.clock.wallMs() - 9_000 + index)];
    const revision = {
      scope: 'global',
      number,
      createdAt: at,
      author: 'a',
      reason: path,
      files: [],
    };
    await rig.database.prisma.packRevision.create({
      data: { ...revision, changed: [{ path: `${path}.yaml` }] },
    });
    // Version 0.1.0 wrote the first form.
    const text =
      number % 3 === 1
        ? `pushed revision ${number} of the packs for global: ${path}`
        : `${path} (revision ${number})`;
    await rig.database.prisma.timelineEntry.create({
      data: { at, kind: 'configuration-pushed', actor: 'server', text },
    });
  }
  await rig.check('db-1', 'linux.disks', 'critical');
  await rig.pass(60_000);
  expect(rig.receiver.messages[0].incidents[0].related).toEqual([
    `Pushed revision 7: ${paths[6]}`,
    `Saved revision 3: ${paths[2]}`,
    `Pushed revision 1: ${paths[0]}`,
  ]);
});

test.each([
  ['custom/detectors/app-log', '', 'groups: [app]', false],
  ['mail/handlers/ops', '', 'to: ops', false],
  ['linux/compliance/a', '', 'summary: A', false],
  ['shop/compliance/a', 'summary: A', 'summary: B\nmode: audit', false],
  ['shop/generators/a', '', 'summary: A\nmode: audit', false],
  ['shop/generators/a', '', 'summary: A', true],
  ['shop/compliance/a', 'summary: A', 'summary: A\nmode: enforce', true],
  ['shop/compliance/a', '', 'installor: {name: a}', true],
  ['shop/rule-modes', '', '- {file: a, rule: b, mode: enforce}', true],
  [
    'linux/parameters',
    'disk_warning: 80',
    'disk_warning: 80\ncheck_overrides: [cpu enabled=false]',
    false,
  ],
  ['linux/parameters', 'disk_warning: 80', 'disk_warning: 80\nmemory_warning: 70', false],
  ['linux/parameter-overrides', '', 'groups: {db: {cpu_warning: 70}}', false],
  ['linux/parameters', 'disk_warning: 80', 'cpu_warning: 70', true],
  ['linux/parameters', '', 'check_overrides: [linux.disks mount=/ disk_warning=5]', true],
  ['linux/parameter-overrides', '', 'groups: {db: {disk_critical: 70}}', true],
  ['linux/parameters', '', 'of_a_collector: 1', true],
])(
  'a change of %s from "%s" to "%s" can affect linux.disks: %s',
  async (name, before, after, isShown) => {
    const { database, clock } = rig;
    const [path, at] = [`${name}.yaml`, new Date(clock.wallMs())];
    const hashes = await saveTexts(database, [before, after]);
    for (const [index, sha256] of hashes.entries()) {
      const revision = {
        scope: 'global',
        number: index + 1,
        createdAt: at,
        author: 'a',
        reason: '',
      };
      await database.prisma.packRevision.create({
        data: { ...revision, files: [{ path, sha256 }], changed: [{ path }] },
      });
    }
    await database.prisma.timelineEntry.create({
      data: { at, kind: 'configuration-pushed', actor: 'server', text: 'edit (revision 2)' },
    });
    const stores = { database, entries: createTimelineStore(database) };
    const subject = { nodeId: 'db-1', check: 'linux.disks' };
    expect(await changesAround(stores, [subject], clock.wallMs())).toHaveLength(Number(isShown));
  },
);

test('many later changes do not displace the one before an alert', async () => {
  const openedMs = rig.clock.wallMs();
  await rig.database.prisma.timelineEntry.createMany({
    data: Array.from({ length: 20 }, (_, at) => ({
      at: new Date(openedMs + (at - 0.5) * 60_000),
      ...{ kind: 'node-edited', actor: 'server', text: `edit ${at}` },
    })),
  });
  const shown = await changesAround(
    { database: rig.database, entries: createTimelineStore(rig.database) },
    [],
    openedMs,
  );
  expect(shown.map(({ text }) => text)).toEqual(['edit 0', 'edit 17', 'edit 18', 'edit 19']);
});

test.each([
  ['shop.a', 'compliant>drifted@-5', true],
  ['shop.a', 'fixed>drifted@1', true],
  ['shop.a', 'compliant>drifted@-5 drifted>fixed@3', true],
  ['shop.a', 'compliant>drifted@-9 drifted>fixed@-8 fixed>drifted@-5', true],
  ['shop.a', 'compliant>drifted@-5 drifted>compliant@-4', false],
  ['shop.a', 'pending>drifted@-5', false],
  ['shop.a', 'compliant>drifted@-31', false],
  ['shop.a', 'compliant>drifted@10', false],
  ['shop.generators.a', 'compliant>drifted@-5', false],
])('%s with %s minutes from the start is a possible cause: %s', async (rules, history, isCause) => {
  const startMs = rig.clock.wallMs();
  const events = history.split(' ').map((step) => {
    const [from, to, minutes] = step.split(/[>@]/);
    const atMs = startMs + Number(minutes) * 60_000;
    return { rules, rule: 'port', from, to, atMs, text: 'port=81', changes: [] };
  });
  await rig.database.prisma.ruleEvent.deleteMany();
  await addRuleEvents(rig.database, { nodeId: 'db-1', events });
  expect(await findDriftedRules(rig.database, ['db-1'], startMs)).toMatchObject(
    isCause ? [{ nodeName: 'db-1', rules, rule: 'port', text: 'port=81' }] : [],
  );
  expect(await findDriftedRules(rig.database, ['db-2'], startMs)).toEqual([]);
});

test('the disk bar has the state of the mount that it shows', async () => {
  await reporting()({ '/': 10, '/var': 90, '/data': 100 });
  const shownAs = async (diskMount: string) => {
    await rig.database.prisma.node.updateMany({ data: { diskMount } });
    return (await findVitalStates(rig.database)).map(({ state }) => state);
  };
  expect(await shownAs('/')).toEqual([]);
  expect(await shownAs('/var')).toEqual(['warning']);
  expect(await shownAs('/data')).toEqual(['critical']);
});

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import type { Job } from '@/common/base/job';
import { createHistoryService } from '@/server/history/history-service';
import { startSnapshotRecorder } from '@/server/history/snapshot-recorder';
import { HELD } from '@/server/platform/jobs/claims';
import { createBus } from '@/server/platform/live/bus';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { QuietLog } from '../../support/quiet-log';
import { AlertRig } from '../alerting/alert-rig';
import { addDocument } from '../fleet/groups/reported-documents';

const WEB = ['web-1', 'web-2', 'web-3'];
const CHECK = 'nginx.answers';

let rig: AlertRig;
let recorder: Job;
let sequence = 0;
const history = () => createHistoryService(rig);

beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose]());
afterEach(() => recorder.stop());
beforeEach(async () => {
  await rig.reset();
  await addHosts(WEB, ['linux', 'web']);
  await rig.check('web-1', CHECK, 'critical');
  const { database, clock } = rig;
  recorder = startSnapshotRecorder({
    entries: createTimelineStore(database),
    bus: createBus(),
    database,
    clock,
    log: new QuietLog(),
    claim: HELD,
  });
  await record(0);
  await record(30 * DAY_MS);
});

const edit = (id: string, data: object) => rig.database.prisma.node.update({ where: { id }, data });

async function addHosts(ids: string[], memberOf: string[]) {
  await rig.addNodes(...ids);
  for (const id of ids) {
    await edit(id, { os: 'Debian 12', kernel: '6.1.0-28', agentVersion: '0.3.0', memberOf });
    await rig.check(id, CHECK, 'ok');
    await packages(id);
    await files(id);
    await parameter(id, '85', 'core');
  }
}

async function facts(nodeId: string, collector: string, facts: object) {
  const update = { facts, factsEpoch: 'run', factsSequence: ++sequence };
  await rig.database.prisma.nodeCollector.upsert({
    where: { nodeId_collector: { nodeId, collector } },
    create: { nodeId, collector, status: {}, state: 'ok', statusAt: new Date(0), ...update },
    update,
  });
}

const listOf = (entries: object) =>
  Object.entries(entries).flatMap(([key, value]) => (value ? `${key} ${value}` : []));
const packages = (id: string, more = {}) =>
  facts(id, 'packages', { installed: listOf({ bash: '5.2', nginx: '1.22', ...more }) });
const files = (id: string, more = {}) =>
  facts(id, 'configuration_files', {
    files: listOf({ '/etc/hostname': id, '/etc/nginx/nginx.conf': 'aa', ...more }),
  });

async function parameter(nodeId: string, value: string, level: string) {
  await rig.database.prisma.nodeDocument.deleteMany({ where: { nodeId, kind: 'pack' } });
  const parameters = [{ name: 'disk_warning', value, level, hides: [] }];
  const json = { name: 'linux', version: '1', level: 'core', parameters };
  const origin = { at: new Date(0), epoch: 'run', sequence: ++sequence };
  await rig.database.prisma.nodeDocument.create({
    data: { nodeId, kind: 'pack', key: 'linux', json, ...origin },
  });
}

/** Lets time pass, and records a snapshot. */
async function record(afterMs = 60_000) {
  await rig.pass(afterMs);
  await recorder.wake();
}

const compare = () => history().peers({ nodeId: 'web-1', check: CHECK });
const keys = async () => (await compare())?.differences.map(({ key }) => key);
const many = (version: string) =>
  Object.fromEntries(Array.from({ length: 40 }, (_, at) => [`lib${at}`, version]));

describe('a comparison with healthy peers', () => {
  test('omits what differs on every host', async () => {
    expect(await compare()).toMatchObject({ differences: [], peers: [{}, {}] });
  });

  test.each([
    ['an upgrade', () => packages('web-1', { nginx: '1.24' }), ['nginx', '1.24', '1.22']],
    ['a new package', () => packages('web-1', { ufw: '0.36' }), ['ufw', '0.36', null]],
    ['a removed package', () => packages('web-1', { nginx: '' }), ['nginx', null, '1.22']],
    [
      'a new file',
      () => files('web-1', { '/etc/cron.d/a b': 'cc' }),
      ['/etc/cron.d/a b', 'cc', null],
    ],
    ['a kernel', () => edit('web-1', { kernel: '6.1.0-31' }), ['kernel', '6.1.0-31', '6.1.0-28']],
    ['a parameter', () => parameter('web-1', '5', 'local'), ['linux.disk_warning', '5', '85']],
  ])(
    'lists %s before an older difference, even if it is not yet recorded',
    async (_, plant, [key, value, peerValue]) => {
      await edit('web-1', { kernel: '5.10' });
      await record();
      await rig.pass(HOUR_MS);
      await plant();
      const [first] = (await compare())?.differences ?? [];
      expect(first).toMatchObject({ key, value, peerValue, changedMs: rig.clock.wallMs() });
    },
  );

  test('lists recent changes first, then those of the peers, then old differences', async () => {
    await edit('web-1', { kernel: '5.10' });
    await record();
    await record(8 * DAY_MS);
    await packages('web-1', { zip: '3' });
    await record();
    await files('web-1', { '/etc/nginx/nginx.conf': 'bb' });
    await record();
    for (const id of ['web-2', 'web-3']) await packages(id, { bash: '5.3' });
    await record();
    expect(await keys()).toEqual(['/etc/nginx/nginx.conf', 'zip', 'bash', 'kernel']);
  });

  test('ignores the level that set an equal parameter', async () => {
    await parameter('web-1', '85', 'local');
    expect(await keys()).toEqual([]);
  });

  test('omits a value that a healthy peer has too, or on which the peers disagree', async () => {
    await packages('web-1', { ufw: '1', nginx: '1.24' });
    await packages('web-2', { ufw: '1', nginx: '1.23' });
    expect(await keys()).toEqual([]);
  });

  test('does not take an unreported list for an empty one', async () => {
    await rig.database.prisma.nodeCollector.deleteMany({ where: { nodeId: 'web-1' } });
    expect(await keys()).toEqual([]);
    await packages('web-1');
    await rig.database.prisma.nodeCollector.deleteMany({ where: { nodeId: { not: 'web-1' } } });
    expect(await keys()).toEqual([]);
  });

  test('omits files that only a newer agent reports', async () => {
    await edit('web-1', { agentVersion: '0.4.0' });
    await files('web-1', { '/etc/new.conf': 'cc', '/etc/nginx/nginx.conf': 'bb' });
    expect(await keys()).toEqual(['/etc/nginx/nginx.conf']);
  });

  test('of hosts that were never alike lists only the changes of the last day', async () => {
    await packages('web-1', many('1'));
    await record();
    await record(8 * DAY_MS);
    expect(await keys()).toEqual([]);
    await packages('web-1', { ...many('1'), ufw: '1' });
    expect(await keys()).toEqual(['ufw']);
  });

  test('lists an upgrade that only the peers received', async () => {
    for (const id of ['web-2', 'web-3']) await packages(id, many('2'));
    await record();
    expect((await compare())?.total).toBe(40);
  });

  test.each([
    ['has the same problem', () => rig.check('web-2', CHECK, 'warning')],
    ['has no result', () => rig.check('web-2', CHECK, 'pending')],
    ['is offline', () => edit('web-2', { lastReportAt: new Date(0) })],
    ['is revoked', () => edit('web-2', { admission: 'revoked' })],
    ['runs another system', () => edit('web-2', { os: 'Alpine' })],
    ['shares only the zone', () => edit('web-2', { memberOf: ['zone::lan'] })],
  ])('is omitted if one of two peers %s', async (_, change) => {
    await edit('web-1', { memberOf: ['linux', 'web', 'zone::lan'] });
    await edit('web-3', { memberOf: ['linux', 'web', 'zone::lan'] });
    await change();
    expect(await compare()).toBeNull();
  });

  test('prefers a role to a group, and a narrow group to a wide one', async () => {
    await addHosts(['db-1', 'db-2', 'db-3'], ['linux']);
    expect((await compare())?.shared).toEqual({ kind: 'group', name: 'web' });
    for (const id of ['web-1', 'db-1', 'db-2', 'db-3'])
      await addDocument(rig, id, ['role', 'shop.app'], {});
    const found = await compare();
    expect(found?.shared).toEqual({ kind: 'role', name: 'shop.app' });
    expect(found?.peers.map(({ name }) => name)).toEqual(['db-1', 'db-2', 'db-3']);
  });

  test('works for a node that is down', async () => {
    await edit('web-1', { lastReportAt: new Date(0), kernel: '6.12' });
    expect((await history().peers({ nodeId: 'web-1' }))?.differences).toMatchObject([
      { key: 'kernel' },
    ]);
  });
});

describe('the changes before a problem', () => {
  const changed = async (startMs: number) =>
    (await history().changesBefore('web-1', startMs)).changes.map(({ key, from, to }) => [
      key,
      from,
      to,
    ]);

  test.each([
    ['its first report', ['6.1'], true, []],
    ['its first report, not yet recorded', ['6.1'], false, []],
    ['a report without it', ['6.1', ''], true, []],
    ['its return', ['6.1', '', '6.1'], true, []],
    ['an upgrade across a gap', ['6.1', '', '6.2'], true, [['kernel', '6.1', '6.2']]],
  ])('do not count an unreported kernel: %s', async (_, kernels, isRecorded, changes) => {
    await edit('web-1', { kernel: '' });
    await record();
    await record(HOUR_MS);
    for (const kernel of kernels) {
      await edit('web-1', { kernel });
      if (isRecorded) await record();
    }
    expect(await changed(rig.clock.wallMs())).toEqual(changes);
  });

  test('are those of the last 30 minutes, newest first', async () => {
    await packages('web-1', { old: '1' });
    await record();
    await record(HOUR_MS);
    await packages('web-1', { old: '1', nginx: '1.24' });
    await record();
    await rig.pass(1_000);
    await files('web-1', { '/etc/hostname': 'other' });
    expect(await changed(rig.clock.wallMs())).toEqual([
      ['/etc/hostname', 'web-1', 'other'],
      ['nginx', '1.22', '1.24'],
    ]);
  });

  test('omit one that was undone, and keep one that was undone in response', async () => {
    await packages('web-1', { ufw: '1' });
    await record();
    await packages('web-1', { nginx: '1.24' });
    await record();
    const startMs = rig.clock.wallMs() + 1;
    await packages('web-1');
    await record();
    await record(DAY_MS);
    expect(await changed(startMs)).toEqual([['nginx', '1.22', '1.24']]);
  });

  test('include one that was recorded just after the start, but no later one', async () => {
    const startMs = rig.clock.wallMs();
    await packages('web-1', { ufw: '1' });
    await record();
    await record(5 * 60_000);
    await packages('web-1', { ufw: '1', strace: '6' });
    await record();
    expect(await changed(startMs)).toEqual([['ufw', null, '1']]);
  });

  test('include a local parameter, but not a deployed one', async () => {
    await parameter('web-1', '70', 'global');
    await record();
    expect(await changed(rig.clock.wallMs())).toEqual([]);
    await record(HOUR_MS);
    await parameter('web-1', '5', 'local');
    expect(await changed(rig.clock.wallMs())).toEqual([['linux.disk_warning', '70', '5']]);
  });

  test('omit the first report of a node, and the files that an agent upgrade adds', async () => {
    await addHosts(['web-4'], ['web']);
    await edit('web-1', { agentVersion: '0.4.0' });
    await files('web-1', { '/etc/new.conf': 'cc' });
    await record();
    expect(await changed(rig.clock.wallMs())).toEqual([]);
    expect((await history().changesBefore('web-4', rig.clock.wallMs())).total).toBe(0);
  });
});

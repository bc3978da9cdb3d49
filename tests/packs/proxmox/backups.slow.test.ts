import { expect, test } from 'vitest';
import { DAY, HOUR, MockProxmox } from './mock-proxmox';

const BOTH_OK = { 'VM 100': 'ok', 'VM 101': 'ok' };

/** Two guests in a daily job, which succeeded at 02:00 yesterday. */
async function withJob(job = {}) {
  const pve = await MockProxmox.start();
  pve.guest(100);
  pve.guest(101);
  pve.storage = ['pbs', 'nas'].map((storage) => ({ storage, shared: 1, disk: 1, maxdisk: 9 }));
  pve.jobs = [{ id: 'daily', schedule: '02:00', all: 1, storage: 'pbs', ...job }];
  pve.backup({ 100: 'ok', 101: 'ok' }, { starttime: pve.now - 22 * HOUR });
  return pve;
}

function later(pve: MockProxmox, seconds = 300) {
  pve.skip(seconds);
  return pve.run();
}

test('a failed guest recovers only with its own backup on the same storage', async () => {
  const pve = await withJob();
  pve.backup({ 100: 'ok', 101: 'no space left' });
  expect(await pve.run()).toEqual([
    'backups critical: the backup of VM 101 (web) to pbs failed at 2026-01-01 00:00 UTC: no space left',
  ]);
  pve.backup({ 100: 'ok' });
  pve.backup({ 101: 'ok' }, { to: 'local' });
  expect(await later(pve)).toEqual([]);
  pve.tasks = [];
  pve.restartAgent();
  expect(await later(pve)).toEqual([]);
  expect(pve.states('backups')).toEqual({ 'VM 100': 'ok', 'VM 101': 'critical' });
  pve.backup({ 101: 'ok' });
  await later(pve);
  expect(pve.states('backups')).toEqual(BOTH_OK);
});

test.each([
  ["could not activate storage 'pbs': error fetching datastores - 500", 'backup job to pbs'],
  ["can't acquire lock '/var/run/vzdump.lock' - got timeout", 'backup job'],
  ['unexpected status', 'backup job'],
  ['job errors', 'backup job'],
])(
  'a job that ends with "%s" alerts once, until all guests have a backup',
  async (status, name) => {
    const pve = await withJob();
    pve.task('vzdump', '', { status });
    expect(await pve.run()).toEqual([expect.stringContaining(`critical: the ${name} failed`)]);
    pve.backup({ 100: 'ok' });
    expect(await later(pve)).toEqual([]);
    pve.backup({ 101: 'ok' });
    expect(await later(pve)).toEqual([expect.stringContaining(`ok: the ${name} has succeeded`)]);
    pve.guest(102);
    expect(await later(pve)).toEqual([]);
  },
);

test('a job that is killed fails the guest that it had started', async () => {
  const pve = await withJob();
  pve.backup({ 100: 'ok', 101: 'ok' }, { status: 'unexpected status' }).log.pop();
  await pve.run();
  expect(pve.states('backups')).toMatchObject({ 'VM 100': 'ok', 'VM 101': 'critical' });
});

test('warnings are reported for their guest, and count as a backup', async () => {
  const pve = await withJob();
  const { log } = pve.backup({ 100: 'ok', 101: 'ok' }, { status: 'WARNINGS: 1' });
  log.splice(2, 0, 'WARN: fs-freeze failed');
  expect(await pve.run()).toEqual([expect.stringMatching(/warning: .*VM 100.*fs-freeze failed/)]);
  expect(pve.states('backup-age')).toEqual(BOTH_OK);
});

test('a failure is found at the end of a long log, whatever the notes template says', async () => {
  const pve = await withJob();
  const { log } = pve.backup({ 100: 'ok', 101: 'timeout' });
  log[0] = log[0].replace('--all', "--notes-template 'x --storage y' --all");
  log.splice(2, 0, ...Array(4_500).fill('INFO: 1% done'));
  expect(await pve.run()).toEqual([expect.stringContaining('VM 101 (web) to pbs failed')]);
});

test('a template and a deleted guest cannot fail a job unnoticed', async () => {
  const pve = await withJob({ all: 0, vmid: '100,101,919,9000' });
  pve.guest(9000, { status: 'stopped', template: 1 });
  pve.backup({ 100: 'ok', 101: 'ok', 919: "unable to find VM '919'", 9000: 'no such volume' });
  await pve.run();
  expect(pve.states('backups')).toEqual({
    ...BOTH_OK,
    'VM 9000': 'critical',
    'guest 919': 'warning',
  });
});

test('a failed manual backup ends with any later one', async () => {
  const pve = await withJob();
  pve.backup({ 100: 'interrupted by signal' }, { to: 'local', status: 'interrupted by signal' });
  expect(await pve.run()).toHaveLength(1);
  pve.backup({ 100: 'ok' });
  await later(pve);
  expect(pve.states('backups')).toEqual(BOTH_OK);
});

test('a backup is late six hours after its schedule, unless one is still running', async () => {
  const pve = await withJob();
  expect(await later(pve, 7 * HOUR)).toEqual([]);
  pve.task('vzdump', '', { status: 'RUNNING' });
  pve.backup({ 100: 'ok' });
  expect(await later(pve, 2 * HOUR)).toEqual([]);
  expect(await later(pve, 22.5 * HOUR)).toEqual([
    'backup-age warning: VM 101 (web) was last backed up to pbs at 2025-12-31 02:00 UTC; one was due at 2026-01-01 02:00 UTC',
  ]);
});

test('a weekly job is judged by its own schedule, and does not cover for a daily one', async () => {
  const pve = await withJob({ all: 0, vmid: 100 });
  pve.jobs.push({ id: 'weekly', schedule: 'weekly', all: 1, storage: 'nas' });
  pve.backup({ 100: 'ok', 101: 'ok' }, { to: 'nas', starttime: pve.now + 2 * HOUR });
  await later(pve, 6 * DAY);
  expect(pve.states('backup-age')).toEqual({ 'VM 100': 'warning', 'VM 101': 'ok' });
});

test('a guest without a recorded backup is not OK, and is late after the first run', async () => {
  const pve = await withJob();
  pve.tasks = [];
  await pve.run(2);
  expect(pve.states('backup-age')).toEqual({ 'VM 100': 'pending', 'VM 101': 'pending' });
  expect(await later(pve, 9 * HOUR)).toContainEqual(expect.stringContaining('no recorded backup'));
});

test('a new guest does not inherit the backups of a destroyed one with its ID', async () => {
  const pve = await withJob();
  pve.task('qmdestroy', 101, { starttime: pve.now - HOUR });
  await pve.run();
  expect(pve.states('backup-age')).toEqual({ 'VM 100': 'ok', 'VM 101': 'pending' });
});

test.each([
  ['ok', 'ok'],
  ['timeout', 'critical'],
])('the result "%s" follows a migrated guest', async (result, state) => {
  const pve = await withJob();
  const guest = pve.guest(102, { node: 'pve2' });
  await pve.run();
  pve.backup({ 102: result }, { node: 'pve2' });
  guest.node = 'pve1';
  await later(pve);
  expect(pve.states('backups')['VM 102']).toBe(state);
});

test('a guest from a failed node is given until the next run', async () => {
  const pve = await withJob();
  await pve.run();
  pve.guests[1].node = 'pve2';
  await later(pve, 3 * DAY);
  pve.members[2].online = 0;
  pve.guests[1].node = 'pve1';
  await later(pve);
  expect(pve.states('backup-age')).toEqual({ 'VM 100': 'warning', 'VM 101': 'pending' });
  await later(pve, 9 * HOUR);
  expect(pve.states('backup-age')['VM 101']).toBe('warning');
});

test.each([
  [{ enabled: 0 }, {}, 'warning'],
  [{ enabled: '0' }, {}, 'warning'],
  [{ schedule: '2020-01-01' }, {}, 'warning'],
  [{ exclude: '101,102' }, {}, 'warning'],
  [{ node: 'pve2' }, {}, 'warning'],
  [{ all: 0, vmid: '100,1010' }, {}, 'warning'],
  [{ all: 0, pool: 'prod' }, { pool: 'test' }, 'warning'],
  [{ all: 0, pool: 'prod' }, { pool: 'prod' }, 'ok'],
  [{ enabled: 0 }, { tags: 'no-backup' }, undefined],
  [{ enabled: 0 }, { status: 'stopped' }, 'skipped'],
  [{ enabled: 0 }, { status: 'stopped', template: 1 }, undefined],
])('with the job %j, the coverage of the guest %j is %s', async (job, fields, state) => {
  const pve = await withJob(job);
  Object.assign(pve.guests[1], fields);
  const { data } = await pve.collect();
  expect(data.findings.backup_coverage.find(({ name }) => name === 'VM 101')?.state).toBe(state);
});

test('a guest without a job alerts after an hour, and stopping it is no recovery', async () => {
  const pve = await withJob({ exclude: '101' });
  await pve.collect();
  expect(await pve.checks.collect(119)).toEqual([]);
  expect(await pve.checks.collect(3)).toEqual([
    expect.stringContaining('in no enabled backup job'),
  ]);
  pve.guests[1].status = 'stopped';
  pve.task('qmshutdown', 101);
  expect(await pve.settle()).toEqual([]);
  expect(pve.states('backup-coverage')['VM 101']).toBe('warning');
});

test.each([
  [{ '/log': 500 }, [], 'HTTP 500'],
  [{ '/cluster/backup': 403 }, [], 'may not read /cluster/backup'],
  [{ '/cluster/backup': null }, [], 'invalid response'],
  [{}, ['/pool/prod'], 'lacks Pool.Audit on /pool/prod'],
])('with %j and no access to %j, backups are unknown', async (responses, deniedPaths, reason) => {
  const pve = await withJob({ pool: 'prod' });
  Object.assign(pve, { responses, deniedPaths });
  expect(await pve.run()).toContainEqual(expect.stringMatching(`^backups unknown: .*${reason}`));
  expect(pve.states('backup-age')).toEqual({ 'backup status': 'unknown' });
  expect(pve.states('guests')).toEqual(BOTH_OK);
});

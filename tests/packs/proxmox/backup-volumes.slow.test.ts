import { expect, test } from 'vitest';
import { backedUp, later, stateOf } from './backed-up';
import { DAY, HOUR } from './mock-proxmox';

test.each([
  ['pbs', { storage: 'pbs' }, {}],
  ['nas', { storage: 'nas' }, {}],
  ['local', {}, {}],
  ['nas', {}, { '/etc/vzdump.conf': '#storage: local\nstorage: nas\n' }],
  ['/srv/dump', { dumpdir: '/srv/dump' }, {}],
  ['/srv/dump', {}, { '/etc/vzdump.conf': 'dumpdir: /srv/dump\n' }],
])('a backup that is deleted from %s alerts, for the job %j and %j', async (to, job, files) => {
  const pve = await backedUp(to, job);
  pve.files = files;
  await later(pve, 0);
  expect(stateOf(pve)).toBe('ok');
  // The log of a backup may outlive it.
  pve.volumes = to.startsWith('/')
    ? pve.volumes.map(({ volid }) => ({ volid: volid.replace('vma.zst', 'log') }))
    : [];
  expect(await later(pve)).toEqual([
    expect.stringMatching(/warning: .*VM 100 \(web\).* at 2025-12-31 02:00 UTC no longer exists/),
  ]);
});

test.each([
  ['imgdel', '100@pbs', {}],
  ['imgdel', 'pbs', {}],
  ['imgdel', '100@pbs', { node: 'pve2' }],
  ['prunebackups', '100@pbs', {}],
  ['prunebackups', 'pbs', { status: 'error pruning backups - check log' }],
])('the task %s %s %j causes one listing before the hourly one', async (type, id, fields) => {
  const pve = await backedUp();
  await later(pve, 0);
  pve.volumes = [];
  pve.task(type, id, fields);
  expect(await later(pve, 300)).toEqual([expect.stringContaining('no longer exists')]);
  await later(pve, 300);
  expect(pve.commands).toHaveLength(2);
});

test('only a finished deletion on that storage causes a listing', async () => {
  const pve = await backedUp();
  await later(pve, 0);
  pve.task('imgdel', '100@old-pbs');
  pve.task('imgdel', '');
  const task = pve.task('prunebackups', 'pbs', { status: 'RUNNING' });
  await later(pve, 300);
  expect(pve.commands).toHaveLength(1);
  pve.volumes = [];
  Object.assign(task, { status: 'OK', endtime: pve.now });
  expect(await later(pve, 300)).toEqual([expect.stringContaining('no longer exists')]);
});

test('the alert survives a restart, and ends with a new backup', async () => {
  const pve = await backedUp();
  pve.volumes = [];
  expect(await later(pve, 0)).toEqual([expect.stringContaining('no longer exists')]);
  pve.restartAgent();
  expect(await later(pve, 0)).toEqual([]);
  pve.backup({ 100: 'ok' });
  expect(await later(pve, 300)).toEqual([expect.stringContaining('ok: VM 100 (web) was last')]);
});

test('the first run after a start already uses the listing', async () => {
  const pve = await backedUp();
  pve.volumes = [];
  expect(await pve.run()).toEqual([expect.stringContaining('no longer exists')]);
});

test('a deleted backup alerts if the one before it failed verification', async () => {
  const pve = await backedUp();
  pve.volumes[0].verification = { state: 'failed' };
  pve.backup({ 100: 'ok' });
  pve.volumes.pop();
  expect(await later(pve, 0)).toEqual([expect.stringContaining('no longer exists')]);
});

test('a backup that is moved away after each run never recovers', async () => {
  const pve = await backedUp();
  pve.volumes = [];
  await later(pve, 0);
  pve.skip(2 * HOUR);
  pve.backup({ 100: 'ok' });
  pve.volumes = [];
  expect(await later(pve, 300)).toEqual([]);
  expect(stateOf(pve)).toBe('warning');
});

test('a backup that failed verification alerts', async () => {
  const pve = await backedUp();
  pve.volumes[0].verification = { state: 'ok', upid: 'UPID:pbs' };
  expect(await later(pve, 0)).toEqual([]);
  pve.volumes[0].verification.state = 'failed';
  expect(await later(pve)).toEqual([expect.stringMatching(/warning: .*failed verification/)]);
});

test.each([
  ['another cluster', { volid: 'pbs:backup/vm/100/2025-12-31T02:00:07Z', vmid: 100 }],
  ['another guest', { volid: 'pbs:backup/vm/1000/2025-12-31T02:00:00Z', vmid: 1000 }],
  ['a host', { volid: 'pbs:backup/host/100/2025-12-31T02:00:00Z', vmid: null }],
  ['last month', { volid: 'pbs:backup/vm/100/2025-12-01T02:00:00Z', vmid: 100 }],
])('a backup of %s does not replace a deleted one', async (_, volume) => {
  const pve = await backedUp();
  pve.volumes = [volume];
  await later(pve, 0);
  expect(stateOf(pve)).toBe('warning');
});

test('after the newest backup is deleted, the schedule judges the one before it', async () => {
  const pve = await backedUp();
  pve.skip(2 * HOUR);
  pve.backup({ 100: 'ok' });
  pve.volumes.pop();
  expect(await later(pve, 0)).toEqual([]);
  expect(await later(pve, 7 * HOUR)).toEqual([
    expect.stringMatching(/warning: .*at 2026-01-01 02:00 UTC no longer exists/),
  ]);
});

test('manual backups that are deleted again stay quiet', async () => {
  const pve = await backedUp();
  for (let made = 0; made < 8; made++) {
    pve.backup({ 100: 'ok' });
    expect(await later(pve, 300)).toEqual([]);
    pve.volumes.pop();
  }
  expect(await later(pve)).toEqual([]);
  expect(stateOf(pve)).toBe('ok');
});

test('a renamed archive still counts', async () => {
  const pve = await backedUp('nas');
  pve.volumes[0].volid = pve.volumes[0].volid.replace('.vma', '-before-upgrade.vma');
  await later(pve, 0);
  expect(stateOf(pve)).toBe('ok');
});

test('keep-last=1 stays quiet while the job that pruned the old backup still runs', async () => {
  const pve = await backedUp();
  await later(pve, 2 * HOUR);
  pve.volumes = [];
  const task = pve.backup({ 100: 'ok' }, { status: 'RUNNING' });
  expect(await later(pve)).toEqual([]);
  Object.assign(task, { status: 'OK', endtime: pve.now });
  expect(await later(pve, 300)).toEqual([]);
  expect(stateOf(pve)).toBe('ok');
});

test('a migrated guest whose backup is on its old node is neither OK nor missing', async () => {
  const pve = await backedUp('local');
  pve.tasks[0].node = 'pve2';
  pve.tasks[0].upid = pve.tasks[0].upid.replace('pve1', 'pve2');
  pve.volumes = [];
  expect(await later(pve, 0)).toEqual([]);
  expect(stateOf(pve)).toBe('pending');
  expect(await later(pve, 9 * HOUR)).toEqual([expect.stringContaining('one was due')]);
});

test.each([
  [{ is: 'ended', code: 255, stdout: '', stderr: 'error listing snapshots - 403' }, '403'],
  [{ is: 'ended', code: 0, stdout: '', stderr: '' }, 'invalid'],
  [{ is: 'ended', code: 0, stdout: '[{"volid":"pbs:ba', stderr: '' }, 'invalid'],
  [{ is: 'failed', reason: 'timed out after 150s' }, 'timed out'],
])('a listing that ends with %j three times is unknown', async (exit, reason) => {
  const pve = await backedUp();
  await later(pve, 0);
  pve.exit = exit;
  expect([...(await later(pve)), ...(await later(pve, 300))]).toEqual([]);
  expect(await later(pve, 300)).toEqual([expect.stringMatching(`unknown: .*pbs.*${reason}`)]);
  expect(stateOf(pve)).toBe('pending');
  pve.exit = undefined;
  await later(pve, 300);
  expect(pve.states('backup-age')).toEqual({ 'VM 100': 'ok', 'backup list of pbs': 'ok' });
});

test('a listing that hangs is started once, and delays nothing else', async () => {
  const pve = await backedUp();
  pve.exit = new Promise(() => {});
  await later(pve, 0);
  expect(await later(pve)).toEqual([expect.stringMatching(/unknown: .*does not end/)]);
  expect(pve.commands).toHaveLength(1);
  expect(pve.states('backups')).toEqual({ 'VM 100': 'ok' });
});

test.each([
  ['inactive', (pve) => Object.assign(pve.storage[0], { status: 'unknown' }), []],
  ['disabled', (pve) => pve.storage.shift(), [expect.stringContaining('unknown')]],
])('storage that is %s is not listed, and a late backup still alerts', async (_, change, found) => {
  const pve = await backedUp();
  change(pve);
  expect(await later(pve, 0)).toEqual(found);
  expect([stateOf(pve), pve.commands]).toEqual(['pending', []]);
  expect(await later(pve, DAY)).toEqual([expect.stringContaining('one was due')]);
});

test('storage is listed once an hour, unless an operator excludes it', async () => {
  const pve = await backedUp();
  for (let done = 0; done < 10; done++) await later(pve, 300);
  expect(pve.commands).toEqual([
    'pvesh get /nodes/localhost/storage/pbs/content --content backup --output-format json',
  ]);
  pve.configure({ unlisted_storage: ['pbs'] });
  pve.volumes = [];
  expect(await later(pve)).toEqual([]);
  expect([stateOf(pve), pve.commands.length]).toEqual(['ok', 1]);
});

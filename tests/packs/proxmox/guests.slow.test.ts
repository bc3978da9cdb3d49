import { expect, test } from 'vitest';
import { DAY, HOUR, MockProxmox } from './mock-proxmox';

async function withGuest(fields = {}) {
  const pve = await MockProxmox.start();
  const guest = pve.guest(100, { onboot: 1, ...fields });
  await pve.run();
  return { pve, guest };
}

const stopped = { status: 'stopped' };
const CRASH = 'VM 100 (web) has stopped unexpectedly: it crashed, or was shut down from inside';
const running = { status: 'RUNNING' };

/** Its new fields, and the tasks that ended meanwhile. */
test.each([
  ['a shutdown', stopped, [['qmshutdown']]],
  ['a forced stop', stopped, [['qmstop']]],
  ['a shutdown that outlasts its timeout', stopped, [['qmshutdown', { status: 'got timeout' }]]],
  ['a shutdown with warnings', stopped, [['qmshutdown', { status: 'WARNINGS: 1' }]]],
  ['a pause', { status: 'paused' }, [['qmpause']]],
  ['hibernation', { ...stopped, lock: 'suspended' }, []],
  ['a rollback', stopped, [['qmrollback']]],
  ['a migration', { node: 'pve2' }, [['qmigrate']]],
  ['a migration in progress', { ...stopped, lock: 'migrate' }, [['qmigrate', running]]],
  ['a stop-mode backup', { ...stopped, lock: 'backup' }, [['vzdump', running], ['qmshutdown']]],
  ['the HA state stopped', { ...stopped, hastate: 'stopped' }, []],
  ['the HA state disabled', { ...stopped, hastate: 'disabled' }, []],
  ['a relocation by HA', { ...stopped, hastate: 'relocate' }, []],
  ['conversion to a template', { ...stopped, template: 1 }, []],
  ['a stop of an on-demand guest', { ...stopped, tags: 'lab;On-Demand' }, []],
])('%s does not alert', async (_, fields, tasks) => {
  const { pve, guest } = await withGuest();
  Object.assign(guest, fields);
  for (const [type, more] of tasks) pve.task(type, 100, more);
  expect(await pve.settle()).toEqual([]);
});

test.each([
  ['a crash', stopped, [], CRASH],
  ['an I/O error', { status: 'io-error' }, [], 'paused after an I/O error'],
  ['an internal error', { status: 'internal-error' }, [['qmpause']], 'internal error of QEMU'],
  ['an HA error', { ...stopped, hastate: 'error' }, [['qmstop']], 'is in the HA state error'],
  ['a stop that HA does not undo', { ...stopped, hastate: 'started' }, [['qmstop']], CRASH],
  ['a pause without a task', { status: 'paused' }, [], 'its state is paused'],
  ['a crash while paused', stopped, [['qmpause']], CRASH],
  ['a crash with an open console', stopped, [['vncproxy', running]], CRASH],
  ['a crash right after a restart', stopped, [['qmshutdown'], ['qmstart']], CRASH],
  ['a failed migration', stopped, [['qmigrate', { status: 'migration problems' }]], CRASH],
  ['a failed reboot', stopped, [['qmreboot'], ['qmstart', { status: 'no RAM' }]], 'start: no RAM'],
  ['an aborted backup', { ...stopped, lock: 'backup' }, [['qmshutdown']], 'is locked (backup)'],
])('%s is critical', async (_, fields, tasks, text) => {
  const { pve, guest } = await withGuest();
  Object.assign(guest, fields);
  for (const [type, more] of tasks) pve.task(type, 100, more);
  expect(await pve.settle()).toEqual([expect.stringContaining(text)]);
  expect(pve.states('guests')).toEqual({ 'VM 100': 'critical' });
});

test('a container that does not start at boot only warns, and recovers', async () => {
  const { pve, guest } = await withGuest({ type: 'lxc', onboot: undefined });
  guest.status = 'stopped';
  await pve.settle();
  expect(pve.states('guests')).toEqual({ 'CT 100': 'warning' });
  Object.assign(guest, { status: 'running', started: pve.now });
  expect(await pve.run()).toEqual(['guests ok: CT 100 (web) is running']);
});

test('a shutdown that failed hours ago does not excuse a crash', async () => {
  const { pve, guest } = await withGuest();
  pve.task('qmshutdown', 100, { status: 'got timeout' });
  pve.skip(3 * HOUR);
  await pve.run();
  guest.status = 'stopped';
  expect(await pve.settle()).toEqual([`guests critical: ${CRASH}`]);
});

test('a stop is found behind thousands of later tasks, and after they have expired', async () => {
  const { pve, guest } = await withGuest();
  guest.status = 'stopped';
  pve.task('qmshutdown', 100);
  for (let count = 0; count < 2_100; count++) pve.task('vncproxy', 101);
  expect(await pve.run()).toEqual([]);
  pve.tasks = [];
  pve.restartAgent();
  expect(await pve.settle()).toEqual([]);
});

test('a crash while the agent is stopped alerts, and Forget lasts until the next start', async () => {
  const { pve, guest } = await withGuest();
  guest.status = 'stopped';
  pve.skip(DAY);
  pve.restartAgent();
  expect(await pve.settle()).toEqual([`guests critical: ${CRASH}`]);
  await pve.run(3);
  pve.checks.runner.forget('VM 100');
  await pve.run();
  pve.restartAgent();
  expect(await pve.settle()).toEqual([]);
  expect(pve.states('guests')).toEqual({});
  Object.assign(guest, { status: 'running', started: pve.now });
  await pve.run();
  guest.status = 'stopped';
  expect(await pve.settle()).toEqual([`guests critical: ${CRASH}`]);
});

test('of the guests that are stopped at installation, only a crashed permanent one alerts', async () => {
  const pve = await MockProxmox.start();
  const old = { starttime: pve.now - 3 * DAY };
  for (const vmid of [100, 101, 102, 103]) pve.guest(vmid, { ...stopped, onboot: vmid % 2 });
  for (const vmid of [100, 101, 103]) pve.task('qmstart', vmid, old);
  pve.task('qmshutdown', 103, old);
  pve.guest(9000, { ...stopped, template: 1 });
  await pve.settle();
  expect(pve.states('guests')).toEqual({ 'VM 101': 'critical' });
});

test('after a reboot, only a guest that should start at boot is expected', async () => {
  const { pve, guest } = await withGuest();
  const manual = pve.guest(101);
  await pve.run();
  for (const one of [guest, manual]) {
    pve.task('qmshutdown', one.vmid);
    one.status = 'stopped';
  }
  pve.skip(120);
  pve.bootSeconds = pve.now - 20;
  pve.restartAgent();
  expect(await pve.settle()).toEqual([]);
  pve.skip(600);
  expect(await pve.settle()).toEqual([
    'guests critical: VM 100 (web) did not start when the host booted',
  ]);
});

test('the backup of a stopped VM does not make it expected', async () => {
  const { pve, guest } = await withGuest(stopped);
  for (const fields of [{ status: 'running', lock: 'backup' }, { lock: undefined }, stopped]) {
    Object.assign(guest, fields);
    await pve.run();
  }
  expect(await pve.settle()).toEqual([]);
});

test('a crash that HA repairs between two runs warns for a while; a reboot does not', async () => {
  const { pve, guest } = await withGuest({ hastate: 'started' });
  pve.task('qmreboot', 100);
  guest.started = pve.task('qmstart', 100).starttime;
  expect(await pve.settle()).toEqual([]);
  guest.started = pve.task('qmstart', 100).starttime;
  expect(await pve.settle()).toEqual([expect.stringMatching(/^guests warning: .*HA restarted it/)]);
  pve.skip(900);
  expect(await pve.run()).toEqual(['guests ok: VM 100 (web) is running']);
});

test.each([
  ['pvestatd hangs', (pve) => Object.assign(pve, { nodeStatus: 'unknown' }), 'pvestatd'],
  ['the guest is hidden', (pve) => Object.assign(pve.guests[0], { isHidden: true }), 'VM.Audit'],
  ['tasks are hidden', (pve) => pve.deniedPaths.push('/nodes/pve1'), 'lacks Sys.Audit'],
  ['tasks fail', (pve) => Object.assign(pve.responses, { '/tasks': 500 }), 'HTTP 500'],
])('a problem stays open while %s, which is reported', async (_, breakIt, reason) => {
  const { pve, guest } = await withGuest();
  guest.status = 'stopped';
  await pve.settle();
  breakIt(pve);
  pve.restartAgent();
  const changes = (await pve.settle()).filter((change) => change.startsWith('guests'));
  expect(changes).toEqual([expect.stringMatching(`^guests unknown: .*${reason}`)]);
  expect(pve.states('guests')).toMatchObject({ 'VM 100': 'critical' });
});

test('an outage of the API before a crash is confirmed does not lose the crash', async () => {
  const { pve, guest } = await withGuest();
  guest.status = 'stopped';
  await pve.run(3);
  pve.responses['/'] = 595;
  await pve.settle();
  pve.responses = {};
  expect(await pve.settle()).toEqual([`guests critical: ${CRASH}`]);
});

test('a guest that a stop-mode backup leaves off alerts', async () => {
  const { pve, guest } = await withGuest();
  guest.lock = 'backup';
  pve.task('qmshutdown', 100, { status: 'VM quit/powerdown failed - got timeout' });
  await pve.run();
  guest.lock = undefined;
  await pve.run();
  guest.status = 'stopped';
  expect(await pve.settle()).toEqual([`guests critical: ${CRASH}`]);
});

test('a shutdown right after a backup does not alert', async () => {
  const { pve, guest } = await withGuest();
  guest.lock = 'backup';
  await pve.run();
  Object.assign(guest, { ...stopped, lock: undefined });
  pve.task('qmshutdown', 100);
  expect(await pve.settle()).toEqual([]);
});

test.each([
  ['qmstart', HOUR],
  ['vzdump', DAY],
])('a hung %s task excuses a stopped guest for %i seconds', async (type, seconds) => {
  const { pve, guest } = await withGuest();
  Object.assign(guest, { ...stopped, lock: 'backup' });
  pve.task(type, 100, running);
  expect(await pve.settle()).toEqual([]);
  pve.skip(seconds);
  await pve.run(3);
  expect(pve.states('guests')).toEqual({ 'VM 100': 'critical' });
});

test.each([
  ['the grace period', stopped, []],
  ['a stop-mode backup', { ...stopped, lock: 'backup' }, [['vzdump', running]]],
  ['a migration', stopped, [['qmigrate', running]]],
  ['a rollback', stopped, [['qmrollback', running]]],
  ['a relocation by HA', { ...stopped, hastate: 'relocate' }, []],
])('during %s, a stopped guest is not shown as running', async (_, fields, tasks) => {
  const { pve, guest } = await withGuest();
  const outputs = () => {
    const { output, items } = pve.checks.runner.report('proxmox.guests');
    return [output, items[0].output];
  };
  Object.assign(guest, fields);
  for (const [type, more] of tasks) pve.task(type, 100, more);
  expect(await pve.run()).toEqual([]);
  expect(outputs()).toEqual(Array(2).fill('VM 100 is not checked at present'));
  Object.assign(guest, { status: 'running', lock: undefined, hastate: undefined });
  await pve.run();
  expect(outputs()).toEqual(Array(2).fill('VM 100 (web) is running'));
});

import { expect, test } from 'vitest';
import { checkSubjects } from '@/common/alerting/check-subjects';
import { hasLostResults } from '@/common/alerting/engine/lost-results';
import { backedUp, later, stateOf } from './backed-up';
import { HOUR, type MockProxmox } from './mock-proxmox';

const reportOf = (pve: MockProxmox, check = 'backup-age') =>
  pve.checks.runner.report(`proxmox.${check}`);

/** The unknown items that a channel with default settings is notified of. */
const lostOf = (pve: MockProxmox, check?: string) =>
  checkSubjects(reportOf(pve, check))
    .filter((subject) => hasLostResults({ ...subject, kind: 'check', check: 'proxmox.any' }))
    .map(({ item }) => item);

async function healthy(to = 'pbs') {
  const pve = await backedUp(to);
  await later(pve, 0);
  expect(reportOf(pve).state).toBe('ok');
  return pve;
}

function running(pve: MockProxmox, command: string, results = {}, to = 'pbs') {
  const { volumes } = pve;
  pve.volumes = [];
  const { log } = pve.backup(results, { status: 'RUNNING', to });
  log[0] = `INFO: starting new backup job: vzdump ${command}`;
  pve.volumes = volumes;
}

const OTHER_TASKS = [
  ['another guest', (pve) => running(pve, '101 --storage pbs', { 101: 'ok' })],
  ['other storage', (pve) => running(pve, '100 --storage nas', { 100: 'ok' }, 'nas')],
  ['the default storage', (pve) => running(pve, '--all 1', { 100: 'ok' }, 'local')],
];

test.each([
  ...OTHER_TASKS,
  ['earlier guests', (pve) => running(pve, '--all 1 --storage pbs', { 101: 'ok' })],
  ['nothing yet', (pve) => pve.task('vzdump', '', { status: 'RUNNING' })],
])('a running backup of %s does not excuse a deleted one', async (_, start) => {
  const pve = await healthy();
  pve.volumes = [];
  start(pve);
  expect(await later(pve)).toEqual([expect.stringMatching(/warning: .*no longer exists/)]);
});

test.each(OTHER_TASKS)('a running backup of %s does not excuse a late one', async (_, start) => {
  const pve = await healthy();
  start(pve);
  expect(await later(pve, 9 * HOUR)).toEqual([expect.stringMatching(/warning: .*one was due/)]);
});

test('a running backup does not excuse a failed verification', async () => {
  const pve = await healthy();
  pve.volumes[0].verification = { state: 'failed' };
  running(pve, '100 --storage pbs', { 100: 'ok' });
  expect(await later(pve)).toEqual([expect.stringMatching(/warning: .*failed verification/)]);
});

test('a succession of running backups excuses a late one for only a day', async () => {
  const pve = await healthy();
  pve.skip(33 * HOUR);
  running(pve, '--pool other --storage pbs');
  expect(await later(pve, 0)).toEqual([expect.stringMatching(/warning: .*one was due/)]);
});

test.each([
  [
    'its backup is being replaced',
    (pve) => {
      pve.volumes = [];
      running(pve, '--all 1 --storage pbs', { 100: 'ok' });
    },
    /new backup is running/,
  ],
  [
    'its late backup is running',
    (pve) => {
      pve.skip(9 * HOUR);
      running(pve, '--all 1 --storage pbs');
    },
    /new backup is running/,
  ],
  [
    'its storage is inactive',
    (pve) => Object.assign(pve.storage[0], { status: 'unknown' }),
    /pbs is inactive/,
  ],
  [
    'the first listing after a start fails',
    (pve) => {
      pve.exit = { is: 'ended', code: 255, stdout: '', stderr: 'no route to host' };
      pve.restartAgent();
    },
    /waiting for the backup list of pbs/,
  ],
  [
    'it has moved to a new job',
    (pve) => Object.assign(pve.jobs[0], { storage: 'nas' }),
    /no recorded backup to nas; it is judged after its job's next run/,
  ],
])('a guest is pending, and so is the check, while %s', async (_, change, reason) => {
  const pve = await healthy();
  change(pve);
  expect(await later(pve, 300 + HOUR)).toEqual([]);
  expect(stateOf(pve)).toBe('pending');
  expect(reportOf(pve)).toMatchObject({ state: 'pending', output: expect.stringMatching(reason) });
});

test('a slow listing after a start is pending until it ends', async () => {
  const pve = await healthy();
  let end: (exit: object) => void;
  pve.exit = new Promise((resolve) => {
    end = resolve;
  });
  pve.restartAgent();
  expect(await later(pve, 0)).toEqual([]);
  expect(reportOf(pve).state).toBe('pending');
  end({ is: 'ended', code: 0, stdout: JSON.stringify(pve.volumes), stderr: '' });
  expect(await later(pve, 0)).toEqual([]);
  expect(reportOf(pve).state).toBe('ok');
});

test('a migrated guest whose backup is on its old node is pending, beside a healthy one', async () => {
  const pve = await healthy('local');
  pve.guest(101);
  pve.backup({ 101: 'ok' }, { to: 'local', node: 'pve2' });
  pve.volumes.pop();
  expect(await later(pve, 300)).toEqual([]);
  expect(pve.states('backup-age')).toEqual({ 'VM 100': 'ok', 'VM 101': 'pending' });
  expect(reportOf(pve)).toMatchObject({
    state: 'pending',
    output: expect.stringMatching(/^VM 101 .*on another node/),
  });
  pve.backup({ 101: 'ok' }, { to: 'local' });
  await later(pve, 300);
  expect(reportOf(pve).state).toBe('ok');
});

test.each([
  ['disabled or removed', (pve) => pve.storage.shift()],
  ['restricted to another node', (pve) => Object.assign(pve.storage[0], { node: 'pve2' })],
])('storage that is %s notifies as unknown, until it returns', async (_, change) => {
  const pve = await healthy();
  const storage = structuredClone(pve.storage);
  change(pve);
  expect(await later(pve, 300)).toEqual([expect.stringMatching(/unknown: .*pbs.*is disabled/)]);
  expect(lostOf(pve)).toEqual(['backup list of pbs']);
  pve.storage = storage;
  expect(await later(pve, 300)).toEqual(['backup-age ok: backup list of pbs is OK']);
  expect(reportOf(pve).state).toBe('ok');
});

test.each([
  ['Proxmox adds by itself', (pve) => Object.assign(pve.files, { '/etc/pve/storage.cfg': '' })],
  [
    'the token cannot see',
    (pve) => {
      pve.files['/etc/pve/storage.cfg'] = 'dir: local\n';
      pve.storage = [];
    },
  ],
])('storage that %s is listed', async (_, change) => {
  const pve = await backedUp('local');
  change(pve);
  pve.volumes = [];
  expect(await later(pve, 0)).toEqual([expect.stringContaining('no longer exists')]);
});

test('a listing that keeps failing notifies once, also across a restart', async () => {
  const pve = await healthy();
  pve.exit = { is: 'ended', code: 255, stdout: '', stderr: 'error listing snapshots - 403' };
  for (const seconds of [HOUR, 300, 300]) await later(pve, seconds);
  expect(lostOf(pve)).toEqual(['backup list of pbs']);
  pve.restartAgent();
  for (const seconds of [0, 300, 300, 300]) expect(await later(pve, seconds)).toEqual([]);
  expect(lostOf(pve)).toEqual(['backup list of pbs']);
});

test.each([
  ['guests', { nodeStatus: 'unknown' }, 'guest status'],
  ['storage', { nodeStatus: 'unknown' }, 'storage status'],
  ['backups', { responses: { '/cluster/backup': 500 } }, 'backup status'],
  ['backup-age', { deniedPaths: ['/nodes/pve1'] }, 'backup status'],
  ['replication', { responses: { '/replication': 500 } }, 'replication status'],
])('%s, which worked, notifies after %j, and recovers', async (check, fault, item) => {
  const pve = await healthy();
  Object.assign(pve, fault);
  await pve.settle();
  expect(lostOf(pve, check)).toEqual([item]);
  Object.assign(pve, { nodeStatus: 'online', responses: {}, deniedPaths: [] });
  expect(await pve.settle()).toContain(`${check} ok: ${item} is OK`);
});

test('a list that could never be read is a set-up task', async () => {
  const pve = await backedUp();
  pve.deniedPaths = ['/nodes/pve1'];
  await pve.settle();
  expect([reportOf(pve).state, lostOf(pve)]).toEqual(['unknown', []]);
});

test('task logs that are still being read are pending', async () => {
  const pve = await backedUp();
  for (let made = 0; made < 210; made++) pve.task('vzdump', 999);
  expect(await pve.run()).toEqual([]);
  expect(['backups', 'backup-age'].map((check) => reportOf(pve, check).state)).toEqual([
    'pending',
    'pending',
  ]);
  await pve.run();
  expect(pve.states('backup-age')).toEqual({ 'VM 100': 'ok' });
});

test('a first replication is pending', async () => {
  const pve = await backedUp();
  pve.replication = [{ id: '100-0', target: 'pve2', pid: 7 }];
  await pve.run();
  expect(reportOf(pve, 'replication')).toMatchObject({
    state: 'pending',
    output: 'replication 100-0 to pve2 is running for the first time',
  });
});

test.each([
  ['a new guest', (pve) => pve.guest(101), 'pending'],
  ['a guest that arrives', (pve) => Object.assign(pve.guests[1], { node: 'pve1' }), 'pending'],
  [
    'a template that becomes a guest',
    (pve) => Object.assign(pve.guests[2], { template: 0 }),
    'pending',
  ],
  ['disabled storage', (pve) => pve.storage.shift(), 'unknown'],
  ['inactive storage', (pve) => Object.assign(pve.storage[0], { status: 'unknown' }), 'pending'],
])('the next run, not the next reading of backups, notices %s', async (_, change, state) => {
  const pve = await backedUp();
  pve.guest(102, { node: 'pve2' });
  pve.guest(9000, { status: 'stopped', template: 1 });
  await later(pve, 0);
  expect(reportOf(pve).state).toBe('ok');
  change(pve);
  await pve.run();
  expect(reportOf(pve).state).toBe(state);
});

// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { unitFacts } from '@/agent/compliance/inspection/service-managers';
import { systemdTimer } from '@/agent/compliance/rule-types/systemd-timer';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const wanted = { name: 'backup', on_calendar: 'Mon..Fri 02:30', command: '/usr/bin/backup --all' };

/** As `systemctl show` of systemd 252 prints a timer that runs. */
const RUNS = 'LoadState=loaded\nActiveState=active\nUnitFileState=enabled\n';

function inspect(parameters: unknown, state: string) {
  const view = { ...machine.view, service: async () => unitFacts(state) };
  return systemdTimer.inspect(systemdTimer.parameters.parse(parameters), view);
}

test('a timer creates two units, reloads systemd and starts', async () => {
  const { changes } = await inspect(wanted, 'LoadState=not-found\n');
  expect(changes.map((change) => (change.is === 'command' ? change.words : change))).toMatchObject([
    { path: '/etc/systemd/system/backup.service', content: expect.stringContaining('--all\n') },
    { path: '/etc/systemd/system/backup.timer', check: expect.arrayContaining(['calendar']) },
    ['systemctl', 'daemon-reload'],
    ['systemctl', 'enable', '--', 'backup.timer'],
    ['systemctl', 'restart', '--', 'backup.timer'],
  ]);
  for (const change of changes) if (change.is === 'file') machine.put(change.path, change.content);
  const now = await inspect(wanted, RUNS);
  expect(now.differences.filter(({ what }) => !/^(owner|group) /.test(what))).toEqual([]);
});

test('an unwanted timer is stopped before its units are removed', async () => {
  machine.put('/etc/systemd/system/backup.timer', 'x');
  const { changes } = await inspect({ name: 'backup', present: false }, RUNS);
  expect(changes).toMatchObject([
    { words: ['systemctl', 'disable', '--', 'backup.timer'] },
    { words: ['systemctl', 'stop', '--', 'backup.timer'] },
    { is: 'remove', path: '/etc/systemd/system/backup.timer' },
  ]);
});

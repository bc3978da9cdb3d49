// @module-tag linux
import { existsSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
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

describe.runIf(existsSync('/usr/bin/systemd-analyze'))('with systemd', { tags: ['root'] }, () => {
  /** As `systemctl show` of systemd 257 prints the timer and its service. */
  const LOADED = `LoadState=loaded
NeedDaemonReload=no
SubState=waiting
Unit=backup.service
TimersCalendar={ OnCalendar=Mon..Fri *-*-* 02:30:00 ; next_elapse=Wed 2027-01-06 02:30:00 UTC }
LastTriggerUSec=
ExecStart={ path=/usr/bin/backup ; argv[]=/usr/bin/backup --all ; ignore_errors=no ; pid=0 }
User=root
`;

  async function write(parameters: unknown): Promise<void> {
    machine.put('/run/systemd/system/x', '');
    machine.put('/etc/systemd/system/x', '');
    for (const change of (await inspect(parameters, RUNS)).changes)
      if (change.is === 'file') await machine.writer.apply(change, '.fresh');
  }

  async function inspectLoaded(stdout: string) {
    await write(wanted);
    const { ask } = machine.view;
    machine.view.ask = async (words) =>
      words[0] === 'systemctl' ? { is: 'ended', code: 0, stdout, stderr: '' } : ask(words);
    return inspect(wanted, RUNS);
  }

  test('a command that systemd cannot parse is rejected before it is written', async () => {
    await expect(write({ ...wanted, command: "/bin/sh -c 'date" })).rejects.toThrow('quoting');
    expect(machine.names('/etc/systemd/system')).toEqual(['x']);
  });

  test.each([
    ['', '', []],
    ['Mon..Fri ', '', ['*-*-* 02:30:00']],
    ['--all', '--none', ['another command']],
    ['User=root', 'User=news', ['news']],
    ['Unit=backup', 'Unit=other', ['other.service']],
    ['waiting', 'elapsed', [wanted.on_calendar]],
  ])('loaded with %j as %j, it reports %j', async (from, to, found) => {
    const { differences, changes } = await inspectLoaded(LOADED.replace(from, to));
    expect([differences.map((each) => each.found), changes]).toEqual([found, []]);
  });

  test('outdated units are reloaded', async () => {
    const outdated = LOADED.replace('Reload=no', 'Reload=yes').replace('--all', '--old');
    expect((await inspectLoaded(outdated)).changes[0]).toMatchObject({
      words: ['systemctl', 'daemon-reload'],
    });
  });

  test('a unit that systemd rejects is an error', async () => {
    await expect(inspectLoaded(LOADED.replace('=loaded', '=bad-setting'))).rejects.toThrow(
      'systemd rejects',
    );
  });
});

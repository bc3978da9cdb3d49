// @module-tag linux
import { rmSync, symlinkSync, utimesSync } from 'node:fs';
import { beforeEach, expect, test, vi } from 'vitest';
import { sshd } from '@/agent/compliance/rule-types/sshd';
import { ComplianceRig } from './compliance-rig';
import type { SmallMachine } from './small-machine';

const MAIN = '/etc/ssh/sshd_config';
const DROP_IN = '/etc/ssh/sshd_config.d/50.conf';
const settings = { PermitRootLogin: 'no' };

let rig: ComplianceRig;
let machine: SmallMachine;
beforeEach(() => {
  rig = new ComplianceRig();
  machine = rig.machine;
  machine.put(MAIN, 'Include sshd_config.d/*.conf\nPermitRootLogin no\n');
  machine.put('/proc/uptime', '100.00 0\n');
  return () => rig.stop();
});

/** A listener that started 100 seconds before the files were written. */
function listen(pid: number, words = '-D'): void {
  machine.put(`/proc/${pid}/comm`, 'sshd\n');
  machine.put(`/proc/${pid}/cmdline`, `sshd: /usr/sbin/sshd ${words} [listener]`);
  machine.put(`/proc/${pid}/status`, 'Uid:\t0\t0\t0\t0\n');
  machine.put(`/proc/${pid}/stat`, `${pid} (sshd) S${' 0'.repeat(30)}`);
  symlinkSync('/usr/sbin/sshd', machine.at(`/proc/${pid}/exe`));
}

function answer(): void {
  machine.put('/usr/sbin/sshd', '');
  const script = `printf 'port 22\npidfile /run/sshd.pid\npermitrootlogin %s\n' "$(case "$*" in *other*) echo yes ;; *) echo no ;; esac)"`;
  machine.askPrefix = ['sh', '-c', script];
}

const doubt = async () => (await machine.inspect(sshd, { settings })).doubt;

/** Repeats until the PID file's time differs from that of the last edit. */
const reload = () =>
  vi.waitFor(async () => {
    machine.put('/run/sshd.pid', '7\n');
    expect(await doubt()).toBeUndefined();
  }, 10_000);

test('only a listener needs a reload, which its own PID file proves', async () => {
  answer();
  expect(await doubt()).toBeUndefined();
  listen(7);
  machine.put('/run/sshd.pid', '8\n');
  expect(await doubt()).toContain('restart sshd');
  machine.put('/run/sshd.pid', '7\n');
  utimesSync(machine.at('/run/sshd.pid'), 1, 1);
  expect(await doubt()).toContain('reload sshd');
  await reload();
});

test.each([
  ['an identical file', () => machine.put(DROP_IN, 'PermitRootLogin yes\nMatch User a\n'), false],
  ['another setting', () => machine.put(DROP_IN, 'PermitRootLogin yes\nPort 2\n'), false],
  ['another value', () => machine.put(DROP_IN, 'PermitRootLogin no\n'), true],
  ['a removed file', () => rmSync(machine.at(DROP_IN)), true],
])('%s needs a reload only if it changes the value', async (_, edit, isNeeded) => {
  answer();
  listen(7);
  machine.put(DROP_IN, 'PermitRootLogin yes\n');
  await reload();
  edit();
  expect((await doubt())?.endsWith('reload sshd') ?? false).toBe(isNeeded);
});

test('a second listener with another value leaves the settings in doubt', async () => {
  answer();
  listen(7);
  listen(8, '-f /etc/other');
  machine.put('/etc/other', 'PermitRootLogin yes\n');
  expect(await doubt()).toBe(
    'another sshd runs as PID 8, with another PermitRootLogin in /etc/other',
  );
});

test.each([
  ['0.00', 'compliant'],
  ['100.00', 'unknown'],
])('after a post-command that leaves sshd %s seconds old, the rule is %s', async (age, state) => {
  listen(7);
  machine.put('/age', `${age} 0\n`);
  const command = `cp ${machine.at('/age')} ${machine.at('/proc/uptime')}`;
  rig.load({
    sample: `summary: Sample.\nmode: enforce\nrules:
  - sshd: {settings: {PermitRootLogin: "no"}}
  - {file-line: {file: ${MAIN}, line: Port 22}, post_commands: [${command}]}`,
  });
  expect((await rig.run('sample')).map((rule) => rule.state)).toEqual([state, 'fixed']);
});

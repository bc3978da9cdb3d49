import { afterEach, beforeEach, expect, test } from 'vitest';
import { undoRevision } from '@/agent/compliance/undo-revision';
import { ComplianceRig } from './compliance-rig';

let rig: ComplianceRig;
beforeEach(() => {
  rig = new ComplianceRig();
  rig.machine.put('/etc/a', 'before');
  rig.machine.put('/srv/a', '');
  rig.machine.put(
    '/bin/reload',
    `#!/bin/sh\ncat ${rig.machine.at('/etc/a')} >> ${rig.machine.at('/ran')}\n`,
    0o755,
  );
});
afterEach(() => rig.stop());

const rules = (content: string) => `
summary: x
mode: enforce
rules:
  - name: text
    file-content: {file: /etc/a, content: ${content}}
    post_commands: [[${rig.machine.at('/bin/reload')}]]
`;
const OTHER =
  'summary: x\nmode: enforce\nrules:\n  - directory: {directory: /srv/b}\n    name: b\n';

function undo(sinceMs: number) {
  const { clock, open } = rig;
  const undone = { scope: 'global', revision: 2, sinceMs, packs: ['test'] };
  const keepers = [open.compliance, open.generators];
  return undoRevision(undone, { clock, enforcer: open.enforcer, keepers });
}

test("a removed rule's changes are rolled back once, and its service is reloaded", async () => {
  rig.load({ kept: OTHER });
  await rig.run('kept');
  await rig.clock.advance(1_000);
  const sinceMs = rig.clock.wallMs();
  rig.load({ kept: OTHER, ours: rules('one') });
  await rig.run('ours');
  rig.load({ kept: OTHER, ours: rules('two') });
  await rig.run('ours');
  expect(rig.machine.text('/etc/a')).toBe('two');

  rig.load({ kept: OTHER });
  const [event, ...others] = await undo(sinceMs);
  expect(others).toEqual([]);
  expect(event).toMatchObject({ rules: 'test.ours', rule: 'text', to: 'not-eligible' });
  expect(event?.text).toMatch(
    /^revision 2 of global was rolled back: restore \/etc\/a; .*reload again$/,
  );
  expect(rig.machine.text('/etc/a')).toBe('before');
  expect(rig.machine.text('/ran')).toBe('onetwobefore');
  expect(rig.machine.names('/srv')).toEqual(['a', 'b']);
  expect(await undo(sinceMs)).toEqual([]);
});

test('a service that was restarted a moment ago is restarted once more, and once for all rules', async () => {
  const said = rig.machine.at('/ran');
  rig.machine.put(
    '/bin/systemctl',
    `#!/bin/sh\ncat ${rig.machine.at('/etc/a')} >> ${said}\n`,
    0o755,
  );
  const restart = `post_commands: [[${rig.machine.at('/bin/systemctl')}, restart, web]]`;
  const rule = `
summary: x
mode: enforce
rules:
  - name: text
    file-content: {file: /etc/a, content: broken}
    ${restart}
`;
  const other = rule.replace('/etc/a', '/etc/b');
  rig.load({ ours: rule });
  await rig.run('ours');
  await rig.clock.advance(600_000);
  rig.load({ ours: rule, other });
  await rig.run('other');
  expect(rig.machine.text('/ran')).toBe('brokenbroken');

  await rig.clock.advance(60_000);
  rig.load({});
  const events = await undo(0);
  expect(events.map(({ to }) => to)).toEqual(['not-eligible', 'not-eligible']);
  expect(rig.machine.text('/ran')).toBe('brokenbrokenbefore');
});

test('changes are rolled back when a rule reverts to audit mode', async () => {
  const enforced = rules('one');
  rig.load({ ours: enforced });
  await rig.run('ours');
  expect(rig.machine.text('/etc/a')).toBe('one');
  rig.load({ ours: enforced.replace('mode: enforce', 'mode: audit') });
  expect(await undo(0)).toMatchObject([{ rule: 'text', to: 'not-eligible' }]);
  expect(rig.machine.text('/etc/a')).toBe('before');
});

test('an unreadable change does not block the others', async () => {
  rig.load({ ours: rules('one') });
  await rig.run('ours');
  rig.machine.put('/data/compliance/changes/zzzzzzzzz-00000000.json', '{');
  rig.load({});
  expect(await undo(0)).toMatchObject([{ rule: 'text', to: 'not-eligible' }]);
  expect(rig.machine.text('/etc/a')).toBe('before');
});

test('manually modified or no longer allowed changes are skipped and reported', async () => {
  rig.load({ ours: rules('one'), other: OTHER });
  await rig.run('ours');
  await rig.run('other');
  rig.load({});
  rig.machine.put('/etc/a', 'mine');
  rig.machine.put('/owner/allowlist.yaml', 'enforce: ["*"]\nfiles: [/etc/]\nexec: ["*"]\n');
  const events = await undo(0);
  expect(events.map(({ to }) => to)).toEqual(['error', 'error']);
  expect(events.map(({ text }) => text).join()).toMatch(
    /failed to restore \/srv\/b: .* not allowed/,
  );
  expect([rig.machine.text('/etc/a'), rig.machine.names('/srv')]).toEqual(['mine', ['a', 'b']]);
});

/** A host whose programs log their calls with the content of /etc/a, and change nothing. */
async function commandsOfRollback(rules: string, facts = 'active\nUnitFileState=enabled') {
  const { machine } = rig;
  for (const name of ['systemctl', 'sysctl', 'modprobe', 'mount', 'umount']) {
    const show = `[ "$1" != show ] || exec echo 'ActiveState=${facts}'`;
    const log = `echo ${name} "$@" $(cat ${machine.at('/etc/a')}) >> ${machine.at('/ran')}`;
    machine.put(`/usr/local/sbin/${name}`, `#!/bin/sh\n${show}\n${log}\n`, 0o755);
  }
  machine.put('/run/systemd/system/a', '');
  machine.put('/etc/sysctl.d/a', '');
  machine.put('/etc/modprobe.d/a', '');
  machine.put('/proc/sys/net/ipv4/ip_forward', '1\n');
  machine.put('/sys/module/nfs/a', '');
  machine.put('/proc/1/mounts', '/dev/sdb /srv ext4 rw 0 0\n');
  machine.put('/etc/fstab', '/dev/sdb /srv ext4 defaults 0 2\n');
  const text = '{name: text, file-content: {file: /etc/a, content: broken}}';
  rig.load({ ours: `summary: x\nmode: enforce\nrules: [${text}, {name: a, ${rules}}]` });
  await rig.run('ours');
  machine.put('/ran', '');
  rig.load({});
  const events = await undo(0);
  const lines = machine.text('/ran')?.split('\n').filter(Boolean);
  return { lines, isLeft: events.some(({ to }) => to === 'error') };
}

test.each([
  ['service: {service: web, running: false}', ['systemctl start -- web']],
  ['service: {service: web, enabled: false}', ['systemctl enable -- web']],
  [
    'systemd-timer: {name: job, present: false}',
    ['systemctl start -- job.timer', 'systemctl enable -- job.timer'],
  ],
  ['sysctl: {key: net.ipv4.ip_forward, value: 0}', ['sysctl -w net.ipv4.ip_forward=1']],
  ['kernel-module: {module: nfs, loaded: false}', ['modprobe -- nfs']],
  ['mount: {mount_point: /srv, present: false}', ['mount -- /srv']],
])('%s is reverted once the files are restored', async (rule, commands) => {
  expect(await commandsOfRollback(rule)).toEqual({
    lines: commands.map((command) => `${command} before`),
    isLeft: false,
  });
});

test('a rollback stops no service, and reports the one that a rule started', async () => {
  expect(await commandsOfRollback('service: {service: web, running: true}', 'failed')).toEqual({
    lines: [],
    isLeft: true,
  });
});

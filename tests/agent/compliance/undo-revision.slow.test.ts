import { renameSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { undoRevision } from '@/agent/compliance/applying/restore/undo-revision';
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
  return undoRevision(undone, { ...open.passes.deps, clock, keepers });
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

test('a rollback names what a command rule ran, although the rule stays', async () => {
  const done = '/srv/migrated';
  const migration = `summary: x\nmode: enforce\nrules:\n  - command: {run: [touch, ${rig.machine.at(done)}], creates: ${done}}\n`;
  const sinceMs = rig.clock.wallMs();
  rig.load({ migration });
  await rig.run('migration');
  expect(await undo(sinceMs)).toMatchObject([
    { to: 'error', text: expect.stringMatching(/cannot be undone automatically: it ran "touch /) },
  ]);
});

test('a rollback names a removed tree, whether or not its rule stays', async () => {
  rig.machine.put('/srv/old/file', '');
  const rule = '{directory: /srv/old, present: false, recursive: true}';
  const sinceMs = rig.clock.wallMs();
  rig.load({ removal: `summary: x\nmode: enforce\nrules:\n  - directory: ${rule}\n` });
  await rig.run('removal');
  const lost = [{ to: 'error', text: expect.stringContaining('/srv/old cannot be restored') }];
  expect(await undo(sinceMs)).toMatchObject(lost);
  rig.load({});
  expect(await undo(sinceMs)).toMatchObject(lost);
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

test('an unreadable change is reported, and does not block the others', async () => {
  rig.load({ ours: rules('one') });
  await rig.run('ours');
  rig.machine.put('/data/compliance/changes/zzzzzzzzz-00000000.json', '{');
  rig.load({});
  expect(await undo(0)).toMatchObject([
    { rule: 'text', to: 'not-eligible' },
    { to: 'error', text: expect.stringContaining('zzzzzzzzz-00000000 is missing or damaged') },
  ]);
  expect(rig.machine.text('/etc/a')).toBe('before');
});

/** Adds later changes of another pack, up to the journal's limit. */
function fillJournal(): void {
  const later = (rig.clock.wallMs() + 1_000).toString(36).padStart(9, '0');
  const change = { is: 'command', object: 'true', words: ['true'] };
  for (let at = 0; at < 1_000; at++) {
    const id = `${later}-${String(at).padStart(8, '0')}`;
    const entry = { id, rule: 'other.file: a', change, before: { is: 'nothing' } };
    rig.machine.put(`/data/compliance/changes/${id}.json`, JSON.stringify(entry));
  }
}

const REMOVAL =
  'summary: x\nmode: enforce\nrules:\n  - file-content: {file: /etc/a, present: false}\n';

test('a rollback names the files whose changes have left the journal', async () => {
  rig.load({ ours: REMOVAL });
  await rig.run('ours');
  fillJournal();
  rig.load({ kept: OTHER });
  await rig.run('kept');
  await rig.open.compliance.stop();
  rig.open = rig.start();
  rig.load({ kept: OTHER });
  expect(await undo(0)).toMatchObject([
    { rules: 'test.ours', to: 'error', text: expect.stringContaining('failed to restore /etc/a') },
  ]);
  expect(await undo(rig.clock.wallMs() + 5_000)).toEqual([]);
});

test('a change that was reverted before it left the journal is not reported', async () => {
  rig.load({ ours: REMOVAL });
  const [{ changes }] = await rig.run('ours');
  rig.load({ kept: OTHER });
  await rig.open.enforcer.undo(changes[0]);
  fillJournal();
  await rig.run('kept');
  expect(await undo(0)).toEqual([]);
});

test.each(['rollback', 'undo'])('a full journal keeps the backup during its %s', async (how) => {
  rig.load({ ours: REMOVAL });
  const [{ changes }] = await rig.run('ours');
  fillJournal();
  rig.load({});
  await (how === 'undo' ? rig.open.enforcer.undo(changes[0]) : undo(0));
  expect(rig.machine.text('/etc/a')).toBe('before');
});

test('a rollback says that the result of an interrupted command is unknown', async () => {
  const run = `[touch, ${rig.machine.at('/srv/done')}]`;
  rig.load({
    a: `summary: x\nmode: enforce\nrules:\n  - command: {run: ${run}, creates: /srv/done}\n`,
  });
  const [{ changes }] = await rig.run('a');
  const entry = rig.machine.at(`/data/compliance/changes/${changes[0]}.json`);
  renameSync(entry, `${entry}.begun`);
  rig.open = rig.start();
  const [event] = await rig.open.passes.exclusively(() => undo(0));
  expect(event?.text).toContain('its result is unknown and it may still be running');
});

test('a rollback that an exit interrupted before its first write is completed', async () => {
  rig.load({ ours: rules('one') });
  await rig.run('ours');
  rig.load({});
  const [{ changes }] = await undo(0);
  const entry = rig.machine.at(`/data/compliance/changes/${changes[0]}.json`);
  renameSync(entry, `${entry}.begun`);
  rig.machine.put('/etc/a', 'one');
  rig.open = rig.start();
  await rig.open.passes.exclusively(() => undo(0));
  expect(rig.machine.text('/etc/a')).toBe('before');
});

test('an undo names the file whose backup is damaged', async () => {
  rig.load({ ours: REMOVAL });
  const [{ changes }] = await rig.run('ours');
  rig.load({});
  rig.machine.put(`/data/compliance/changes/${changes[0]}.copies/old`, 'x');
  await expect(rig.open.enforcer.undo(changes[0])).rejects.toThrow(
    'copy of /etc/a is missing or damaged',
  );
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

const FORWARD = '/proc/sys/net/ipv4/ip_forward';
const MOUNTED = '/dev/sdb /srv ext4 rw 0 0\n';

/** What each program does to the test host, from its root. */
const PROGRAMS = {
  systemctl: `case $1 in
    start) echo active > runs;; stop) echo inactive > runs;; *) echo $1d > starts;; esac`,
  sysctl: `echo "\${2#*=}" > .${FORWARD}`,
  modprobe: 'if [ $1 = --remove ]; then rm -r sys/module/nfs; else mkdir sys/module/nfs; fi',
  mount: `printf '${MOUNTED}' >> proc/1/mounts`,
  umount: ': > proc/1/mounts',
};

interface Story {
  /** Files that differ before the rule runs. */
  readonly before?: Readonly<Record<string, string>>;
  /** Files that someone changes before the rollback. */
  readonly since?: Readonly<Record<string, string>>;
  readonly programs?: Partial<typeof PROGRAMS>;
}

/** Enforces a rule on a host whose programs log their calls with the content of /etc/a. */
async function enforce(rules: string, { before, since, programs }: Story = {}) {
  const { machine } = rig;
  for (const [name, effect] of Object.entries({ ...PROGRAMS, ...programs })) {
    const show = `[ "$1" != show ] || exec printf 'ActiveState=%s\\nUnitFileState=%s' $(cat runs starts)`;
    const log = `echo ${name} "$@" $(cat etc/a) >> ran`;
    const query = 'case $1 in --showconfig | --show-depends) exit;; esac';
    const script = ['#!/bin/sh', `cd ${machine.root}`, show, query, log, effect].join('\n');
    machine.put(`/usr/local/sbin/${name}`, script, 0o755);
  }
  const files = {
    ...{ '/run/systemd/system/a': '', '/runs': 'active\n', '/starts': 'enabled\n' },
    ...{ '/etc/sysctl.d/a': '', [FORWARD]: '1\n', '/etc/modprobe.d/a': '' },
    ...{ '/sys/module/nfs/a': '', '/proc/1/mounts': MOUNTED },
    '/etc/fstab': '/dev/sdb /srv ext4 defaults 0 2\n',
  };
  for (const [path, text] of Object.entries({ ...files, ...before })) machine.put(path, text);
  const text = '{name: text, file-content: {file: /etc/a, content: broken}}';
  rig.load({ ours: `summary: x\nmode: enforce\nrules: [${text}, {name: a, ${rules}}]` });
  const results = await rig.run('ours');
  for (const [path, text] of Object.entries({ '/ran': '', ...since })) machine.put(path, text);
  rig.load({});
  return results.at(-1)?.changes.at(-1) ?? '';
}

async function commandsOfRollback(rules: string, story?: Story) {
  await enforce(rules, story);
  const events = await undo(0);
  const lines = rig.machine.text('/ran')?.split('\n').filter(Boolean);
  return { lines, left: events.filter(({ to }) => to === 'error').map(({ text }) => text) };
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
    left: [],
  });
});

test('a rollback stops no service, and reports the one that a rule started', async () => {
  const story = { before: { '/runs': 'failed\n' } };
  expect(await commandsOfRollback('service: {service: web, running: true}', story)).toEqual({
    lines: [],
    left: [expect.stringContaining('systemctl start -- web')],
  });
});

const SYSCTL = 'sysctl: {key: net.ipv4.ip_forward, value: 0}';
const UNMOUNT = 'mount: {mount_point: /srv, present: false}';

test.each<[string, Story['since'], string]>([
  [SYSCTL, { [FORWARD]: '2\n' }, 'sysctl net.ipv4.ip_forward has changed since, from "0" to "2"'],
  [UNMOUNT, { '/proc/1/mounts': 'tmpfs /srv tmpfs rw 0 0\n' }, 'mount /srv has changed since'],
  ['service: {service: web, enabled: false}', { '/starts': 'masked\n' }, '"disabled" to "masked"'],
])('%s is left and named after a change to %j', async (rule, since, text) => {
  expect(await commandsOfRollback(rule, { since })).toEqual({
    lines: [],
    left: [expect.stringContaining(text)],
  });
});

test.each<[string, Story]>([
  [SYSCTL, { since: { [FORWARD]: '1\n' } }],
  [UNMOUNT, { since: { '/proc/1/mounts': MOUNTED } }],
  // Mounting a tmpfs again would hide its files.
  [UNMOUNT, { programs: { umount: 'echo target is busy; exit 32' } }],
  ['kernel-module: {module: nfs, loaded: false}', { since: { '/sys/module/nfs/a': '' } }],
  ['service: {service: web, running: false}', { since: { '/runs': 'active\n' } }],
])('%s needs no command in its previous state: %j', async (rule, story) => {
  expect(await commandsOfRollback(rule, story)).toEqual({ lines: [], left: [] });
});

test('a value that the kernel has rewritten is reverted', async () => {
  const programs = { sysctl: `echo "\${2#*=}" | tr , - > .${FORWARD}` };
  expect(await commandsOfRollback(SYSCTL.replace('0', '"80,81"'), { programs })).toEqual({
    lines: ['sysctl -w net.ipv4.ip_forward=1 before'],
    left: [],
  });
});

test('an undo on request also leaves a changed kernel parameter', async () => {
  const { machine, open } = rig;
  const id = await enforce(SYSCTL, { since: { [FORWARD]: '2\n' } });
  await expect(open.enforcer.undo(id)).rejects.toThrow('has changed since');
  machine.put(FORWARD, '0\n');
  const undone = await open.enforcer.undo(id);
  await expect(open.enforcer.undo(id)).rejects.toThrow('already in its previous state');
  await open.enforcer.undo(undone);
  expect(machine.text(FORWARD)).toBe('0\n');
});

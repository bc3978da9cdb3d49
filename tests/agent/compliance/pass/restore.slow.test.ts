// @module-tag linux
import { EventEmitter, once } from 'node:events';
import {
  chmodSync,
  chownSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { ChangeJournal } from '@/agent/compliance/applying/restore/change-journal';
import { isRoot } from '../account-tools';
import { SiteRig, write } from './site-rig';

const JOURNAL = '/data/compliance/changes';
const STEPS = '/data/compliance/steps.json';
const RESTORED = /; the previous files were restored(?:;|$)/;

let rig: SiteRig;
beforeEach(() => {
  rig = new SiteRig();
});
afterEach(() => rig.stop());

const reloading = (rule: object): object => ({ ...rule, post_commands: [rig.reload] });
const remove = (name: string): object => ({
  name,
  'file-content': { file: `/etc/${name}`, present: false },
});

/** Deploys these rules with one whose file the service rejects. */
function deployRejected(rules: object[]): void {
  rig.deploy({ rules: { web: [...rules, write('a', 'bad')].map(reloading) } });
}

/** Leaves the change open, because a stopped service is not reloaded. */
async function openChange(rules: object[]): Promise<void> {
  rig.open.machine.service = async () => ({ isThere: true, isRunning: false });
  deployRejected(rules);
  await rig.run('web');
  expect([rig.files('a'), rig.calls()]).toEqual([['bad'], []]);
}

/** Starts another agent, which finds the service running. @returns the reason of the last rule */
async function completeChange(): Promise<string> {
  await Promise.all([rig.open.compliance.stop(), rig.open.generators.stop()]);
  rig.open = rig.start();
  rig.loadPack();
  return (await rig.run('web')).at(-1).reason;
}

function entryOf(path: string): string {
  const names = rig.machine.names(JOURNAL).filter((name) => name.endsWith('.json'));
  const found = names.find((name) => rig.machine.text(`${JOURNAL}/${name}`).includes(`"${path}"`));
  return rig.machine.at(`${JOURNAL}/${found}`);
}

const copyOf = (path: string): string => entryOf(path).replace(/json$/, 'copies/old');

/** Makes an unrelated change, before which the journal is pruned. */
async function changeOtherFile(): Promise<void> {
  const change = { is: 'file', path: '/etc/other', content: '', was: null, rights: {} } as const;
  await rig.open.enforcer.make(change, { rule: 'other.file: a', version: '1' });
  rmSync(rig.machine.at('/etc/other'));
}

test('an open change outlasts the limit on the number of changes', async () => {
  await openChange([write('b', 'new')]);
  const later = (rig.clock.wallMs() + 1_000).toString(36).padStart(9, '0');
  for (let at = 0; at < 1_000; at++)
    rig.machine.put(`${JOURNAL}/${later}-${String(at).padStart(8, '0')}.json`, '{}');
  await changeOtherFile();
  expect(await completeChange()).toMatch(RESTORED);
  expect(rig.files('a', 'b')).toEqual(['old', 'old']);
});

test('an open change outlasts the retention period, and then expires', async () => {
  await openChange([write('b', 'new')]);
  const entry = entryOf('/etc/b');
  rig.clock.freeze(31 * 86_400_000);
  await changeOtherFile();
  expect(await completeChange()).toMatch(RESTORED);
  expect(rig.files('a', 'b')).toEqual(['old', 'old']);
  await changeOtherFile();
  expect(() => statSync(entry)).toThrow('ENOENT');
});

test('an open change outlasts the limit on the size of backups', async () => {
  for (const name of ['c', 'd']) rig.machine.put(`/etc/${name}`, name);
  await openChange([remove('c'), remove('d')]);
  const sparse = `${copyOf('/etc/d')}-large`;
  writeFileSync(sparse, '');
  truncateSync(sparse, 2 * 1_024 ** 3);
  await changeOtherFile();
  expect(await completeChange()).toMatch(RESTORED);
  expect(rig.files('c', 'd')).toEqual(['c', 'd']);
});

test('a file that keeps changing while its service is stopped holds ten entries', async () => {
  rig.open.machine.service = async () => ({ isThere: true, isRunning: false });
  for (let version = 0; version < 14; version++) {
    rig.deploy({ rules: { web: [reloading(write('a', `bad ${version}`))] } });
    await rig.run('web');
  }
  expect([rig.files('a'), rig.open.passes.deps.states.openIds().size]).toEqual([['bad 13'], 10]);
  expect(await completeChange()).toMatch(RESTORED);
  expect(rig.calls()).toEqual(['reload bad 13 old', 'reload old old']);
});

test('new, large and binary files, links and modes are restored', async () => {
  const { machine } = rig;
  const large = Buffer.alloc(5 * 1_024 ** 2, 0xff);
  machine.put('/etc/large', '', 0o640);
  writeFileSync(machine.at('/etc/large'), large);
  for (const name of ['moved', 'removed']) symlinkSync('a', machine.at(`/etc/${name}`));
  deployRejected([
    write('created', 'x'),
    remove('large'),
    { symlink: { link: '/etc/moved', target: 'b' } },
    { symlink: { link: '/etc/removed', present: false } },
    { 'file-rights': { file: '/etc/b', permissions: '600' } },
    { 'file-line': { file: '/etc/b', line: 'new' } },
  ]);
  expect((await rig.run('web')).at(-1).reason).toMatch(RESTORED);
  expect(rig.files('created', 'b')).toEqual([undefined, 'old']);
  expect(readFileSync(machine.at('/etc/large')).equals(large)).toBe(true);
  expect([machine.mode('/etc/large'), machine.mode('/etc/b')]).toEqual([0o640, 0o644]);
  for (const name of ['moved', 'removed'])
    expect(readlinkSync(machine.at(`/etc/${name}`))).toBe('a');
});

test.runIf(isRoot)(
  'a setuid bit returns with the content, but not to a file that another user could edit',
  { tags: ['root'] },
  async () => {
    for (const name of ['c', 'd']) {
      rig.machine.put(`/etc/${name}`, 'old');
      chownSync(rig.machine.at(`/etc/${name}`), 0, 0);
      chmodSync(rig.machine.at(`/etc/${name}`), 0o4755);
    }
    deployRejected([
      { 'file-content': { file: '/etc/c', content: 'new', owner: 'news' } },
      { 'file-rights': { file: '/etc/d', owner: 'news' } },
    ]);
    expect((await rig.run('web')).at(-1).reason).toMatch(/failed to restore \/etc\/d: its perm/);
    expect([rig.machine.mode('/etc/c'), rig.machine.mode('/etc/d')]).toEqual([0o4755, 0o755]);
    expect(statSync(rig.machine.at('/etc/d')).uid).toBe(0);
  },
);

test.each<[string, () => void]>([
  ['entry is missing', () => rmSync(entryOf('/etc/c'))],
  ['entry is truncated', () => truncateSync(entryOf('/etc/c'), 20)],
  ['entry is empty', () => writeFileSync(entryOf('/etc/c'), '{}')],
  ['copy is missing', () => rmSync(copyOf('/etc/c'))],
  ['copy is damaged', () => writeFileSync(copyOf('/etc/c'), 'x')],
])('a file whose %s is named, and the others are restored', async (_, damage) => {
  rig.machine.put('/etc/c', 'old');
  await openChange([write('b', 'new'), remove('c')]);
  damage();
  const reason = await completeChange();
  expect(reason).toMatch(/failed to restore \/etc\/c: .*missing or damaged/);
  expect(reason).not.toMatch(RESTORED);
  expect(rig.files('a', 'b', 'c')).toEqual(['old', 'old', undefined]);
});

test('every file that cannot be written is named, also after the next attempt', async () => {
  const script = `cd ${rig.machine.root}; grep -q bad etc/a && ln -f etc/b etc/c held/; false`;
  mkdirSync(rig.machine.at('/held'));
  rig.machine.put('/etc/c', 'old');
  const post_commands = [['sh', '-c', script]];
  const rules = ['a', 'b', 'c'].map((name) => write(name, 'bad', { post_commands }));
  rig.deploy({ rules: { web: rules } });
  for (let attempt = 0; attempt < 2; attempt++) {
    const [{ reason }] = await rig.run('web');
    expect(reason).toMatch(/failed to restore \/etc\/b, \/etc\/c: .*hard links/);
    expect(reason).not.toContain('with them too');
    expect(rig.files('a', 'b', 'c')).toEqual(['old', 'bad', 'bad']);
  }
  rmSync(rig.machine.at('/held'), { recursive: true });
  expect((await rig.run('web'))[0].reason).toContain('the previous files were restored');
  expect(rig.files('a', 'b', 'c')).toEqual(['old', 'old', 'old']);
});

test('a file that changes again during the restore is not reported as restored', async () => {
  // Each replacement runs cp, and /etc/a is restored before /etc/b.
  const cp = `#!/bin/sh\ncd ${rig.machine.root}\ngrep -q bad calls && echo edited >etc/a.new && grep -q old etc/a && mv etc/a.new etc/a\nexec /bin/cp "$@"\n`;
  rig.machine.put('/usr/local/sbin/cp', cp, 0o755);
  deployRejected([write('b', 'new')]);
  expect((await rig.run('web')).at(-1).reason).toContain('failed to restore /etc/a');
  expect(rig.files('a', 'b')).toEqual(['edited\n', 'old']);
});

test('a restore that an exit interrupted is completed', async () => {
  rig.machine.put('/etc/c', 'old');
  symlinkSync('a', rig.machine.at('/etc/link'));
  await openChange([remove('c'), { symlink: { link: '/etc/link', target: 'b' } }, write('b', 'x')]);
  const steps = rig.machine.text(STEPS);
  const owed = rig.machine.text('/data/compliance/owed-compliance.json');
  await completeChange();
  rig.machine.put(STEPS, steps);
  rig.machine.put('/data/compliance/owed-compliance.json', owed);
  expect(await completeChange()).toMatch(RESTORED);
  expect(rig.files('a', 'b', 'c')).toEqual(['old', 'old', 'old']);
  expect(readlinkSync(rig.machine.at('/etc/link'))).toBe('a');
});

test('a change whose agent exits between two files is restored whole', async () => {
  const { enforcer } = rig.open;
  const events = new EventEmitter();
  const make = enforcer.make.bind(enforcer);
  enforcer.make = (change, ...rest) =>
    change.path === '/etc/a' ? new Promise(() => events.emit('killed')) : make(change, ...rest);
  deployRejected([write('b', 'new'), write('c', 'new')]);
  void rig.run('web');
  await once(events, 'killed');
  for (const files of [rig.open.compliance, rig.open.generators]) void files.stop();
  rig.open = rig.start();
  rig.loadPack();
  expect((await rig.run('web')).at(-1).reason).toMatch(RESTORED);
  expect(rig.files('a', 'b', 'c')).toEqual(['old', 'old', undefined]);
});

test('an open change of version 0.4.0, which lists no paths, is restored', async () => {
  await openChange([write('b', 'new'), write('c', 'new')]);
  const { version, steps, deployedMs, secretFiles } = JSON.parse(rig.machine.text(STEPS));
  rig.machine.put(STEPS, JSON.stringify({ version, steps, deployedMs, secretFiles }));
  rmSync(entryOf('/etc/c'));
  expect(await completeChange()).toContain('failed to restore a file of test.web: c');
  expect(rig.files('a', 'b')).toEqual(['old', 'old']);
});

test('a file is not changed unless the change can list it', async () => {
  mkdirSync(rig.machine.at(`${STEPS}.new/blocked`), { recursive: true });
  deployRejected([]);
  const [{ reason }] = await rig.run('web');
  expect(reason).toMatch(/^\/etc\/a was not changed: failed to save .*steps\.json/);
  expect([rig.files('a'), rig.calls()]).toEqual([['old'], []]);
  expect(readdirSync(rig.machine.at(JOURNAL))).toEqual(['retention-time']);
});

test('a journal that accepts no more changes stops the change, but not the restore', async () => {
  const { begin } = ChangeJournal.prototype;
  const full = vi.spyOn(ChangeJournal.prototype, 'begin').mockImplementation(function (...given) {
    if (rig.files('b')[0] === 'new') throw new Error('no space left on device');
    return begin.apply(this, given);
  });
  onTestFinished(() => full.mockRestore());
  deployRejected([write('b', 'new')]);
  expect((await rig.run('web')).at(-1).reason).toMatch(/\/etc\/a was not changed: failed to back/);
  expect([rig.files('a', 'b'), rig.calls()]).toEqual([['old', 'old'], []]);
});

test("a file that its rule's own program has used is named", async () => {
  rig.machine.put('/proc/sys/vm/swappiness', '60\n');
  rig.machine.put('/etc/sysctl.d/other.conf', '');
  const sysctl = `#!/bin/sh\necho 1 >${rig.machine.at('/proc/sys/vm/swappiness')}\n`;
  rig.machine.put('/usr/local/sbin/sysctl', sysctl, 0o755);
  deployRejected([{ sysctl: { key: 'vm.swappiness', value: 1 } }]);
  expect((await rig.run('web')).at(-1).reason).toContain(
    'the previous files were restored, except /etc/sysctl.d/zz-opsbro.conf',
  );
});

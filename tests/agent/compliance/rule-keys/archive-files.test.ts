// @module-tag linux
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
} from 'node:fs';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { archive } from '@/agent/compliance/rule-types/archive';
import { systemClock } from '@/common/node/system-clock';
import { isRoot } from '../account-tools';
import { ComplianceRig } from '../compliance-rig';
import { runRule, runRules } from '../enforce-rules';

let rig: ComplianceRig;
beforeEach(() => {
  rig = new ComplianceRig();
  const { machine } = rig;
  machine.put('/source/app-1/bin/run', 'run', 0o755);
  machine.put('/source/app-1/lib/a b', 'library');
  machine.put('/source/app-1/app.conf', 'port=1\n');
  symlinkSync('bin/run', machine.at('/source/app-1/start'));
  mkdirSync(machine.at('/opt'));
  execFileSync('tar', ['-czf', machine.at('/opt/app.tgz'), 'app-1'], {
    cwd: machine.at('/source'),
  });
});
afterEach(() => {
  vi.restoreAllMocks();
  return rig.stop();
});

const APP = {
  file: '/opt/app.tgz',
  directory: '/opt/app',
  creates: '/opt/app/bin/run',
  strip_components: 1,
};
const VERIFIED = { archive: { ...APP, verify: true } };
const hasZip = existsSync('/usr/bin/zip') && existsSync('/usr/bin/unzip');
const uidOf = (path: string) => statSync(rig.machine.at(path)).uid;

test.each(['tgz', ...(hasZip ? ['zip'] : [])])('the prefix of a .%s is stripped', async (end) => {
  const { machine } = rig;
  if (end === 'zip')
    execFileSync('zip', ['-qry', machine.at('/opt/app.zip'), 'app-1'], {
      cwd: machine.at('/source'),
    });
  const rule = { archive: { ...APP, file: `/opt/app.${end}`, verify: true } };
  expect(await runRule(rig, rule)).toMatchObject({ state: 'fixed' });
  expect(machine.names('/opt/app')).toEqual(machine.names('/source/app-1'));
  expect([machine.text('/opt/app/lib/a b'), readlinkSync(machine.at('/opt/app/start'))]).toEqual([
    'library',
    'bin/run',
  ]);
  expect((await runRule(rig, rule)).state).toBe('compliant');
  const tooMany = { ...rule.archive, strip_components: 5, creates: '/opt/app/x' };
  expect((await runRule(rig, { archive: tooMany })).reason).toContain('no entry left');
});

test('deleted and changed entries are restored, and other files stay untouched', async () => {
  const { machine } = rig;
  await runRule(rig, VERIFIED);
  machine.put('/opt/app/extra', 'mine');
  rmSync(machine.at('/opt/app/lib'), { recursive: true });
  machine.put('/opt/app/app.conf', 'port=2\n');
  rmSync(machine.at('/opt/app/start'));
  machine.put('/opt/app/start', 'a file');
  const { ino } = statSync(machine.at('/opt/app/bin/run'));
  expect((await runRule(rig, { archive: APP })).state).toBe('compliant');
  const { differences } = await runRule(rig, VERIFIED, 'audit');
  expect(differences.map(({ what, found }) => `${what} ${found}`)).toEqual([
    '/opt/app/app.conf modified',
    '/opt/app/lib deleted',
    '/opt/app/lib/a b deleted',
    '/opt/app/start a file',
  ]);
  const { state, changes } = await runRule(rig, VERIFIED);
  expect(state).toBe('fixed');
  expect(['app.conf', 'lib/a b', 'extra'].map((name) => machine.text(`/opt/app/${name}`))).toEqual([
    'port=1\n',
    'library',
    'mine',
  ]);
  expect(readlinkSync(machine.at('/opt/app/start'))).toBe('bin/run');
  expect(statSync(machine.at('/opt/app/bin/run')).ino).toBe(ino);
  await rig.open.enforcer.undo(changes.at(-1));
  expect(machine.text('/opt/app/app.conf')).toBe('port=2\n');
});

test('a lost executable bit is restored', async () => {
  await runRule(rig, VERIFIED);
  chmodSync(rig.machine.at('/opt/app/bin/run'), 0o644);
  expect((await runRule(rig, VERIFIED)).state).toBe('fixed');
  expect(rig.machine.mode('/opt/app/bin/run')).toBe(0o755);
});

test('later audits run no program, and still detect an edit that keeps the size and time', async () => {
  const { machine } = rig;
  await runRule(rig, VERIFIED);
  vi.spyOn(systemClock, 'wallMs').mockReturnValue(Date.now() + 60_000);
  const ask = vi.spyOn(machine.view, 'ask');
  expect(await machine.inspect(archive, VERIFIED.archive)).toEqual({
    differences: [],
    changes: [],
  });
  const { mtime } = statSync(machine.at('/opt/app/app.conf'));
  machine.put('/opt/app/app.conf', 'port=3\n');
  utimesSync(machine.at('/opt/app/app.conf'), mtime, mtime);
  expect((await machine.inspect(archive, VERIFIED.archive)).differences).toMatchObject([
    { found: 'modified' },
  ]);
  expect(ask).toHaveBeenCalledOnce();
});

test('a file that another rule manages is left to that rule', async () => {
  const rules = [
    VERIFIED,
    { 'file-line': { file: '/opt/app/app.conf', line: 'debug=1' } },
    { 'file-content': { file: '/opt/app/lib/a b', present: false } },
  ];
  await runRules(rig, rules);
  expect((await runRules(rig, rules)).map(({ state }) => state)).toEqual(
    Array(3).fill('compliant'),
  );
  expect(rig.machine.text('/opt/app/app.conf')).toBe('port=1\ndebug=1\n');
});

test('a directory that became a symlink is reported, and not followed or replaced', async () => {
  const { machine } = rig;
  await runRule(rig, VERIFIED);
  rmSync(machine.at('/opt/app/lib'), { recursive: true });
  symlinkSync(machine.at('/etc'), machine.at('/opt/app/lib'));
  expect(await runRule(rig, VERIFIED)).toMatchObject({
    state: 'drifted',
    reason: expect.stringContaining('is not replaced'),
  });
  expect(machine.names('/etc')).toEqual(['group', 'passwd']);
});

test('without a readable archive, the files are unknown', async () => {
  await runRule(rig, VERIFIED);
  rig.machine.put('/opt/app.tgz', 'damaged'.repeat(200));
  expect(await runRule(rig, VERIFIED)).toMatchObject({
    state: 'unknown',
    reason: expect.stringContaining('tar failed'),
  });
  rmSync(rig.machine.at('/opt/app.tgz'));
  expect((await runRule(rig, VERIFIED)).state).toBe('unknown');
  expect(rig.machine.names('/data').filter((name) => name.startsWith('archive'))).toEqual([]);
});

test.runIf(isRoot)(
  'the owner is set, and repaired without replacing content',
  { tags: ['root'] },
  async () => {
    const rule = { archive: { ...APP, owner: 'news', group: 'news' } };
    expect((await runRule(rig, rule)).state).toBe('fixed');
    expect(['', '/lib', '/lib/a b'].map((name) => uidOf(`/opt/app${name}`))).toEqual([9, 9, 9]);
    rig.machine.put('/opt/app/lib/a b', 'edited');
    chownSync(rig.machine.at('/opt/app/lib/a b'), 0, 0);
    expect((await runRule(rig, rule)).state).toBe('fixed');
    expect([uidOf('/opt/app/lib/a b'), rig.machine.text('/opt/app/lib/a b')]).toEqual([
      9,
      'edited',
    ]);
  },
);

test.runIf(isRoot)(
  'existing directories get the owner, except system directories',
  { tags: ['root'] },
  async () => {
    for (const [directory, uid] of [
      ['/usr/local', 0],
      ['/srv/app', 9],
    ] as const) {
      rig.machine.put(`${directory}/bin/other`, '');
      const rule = {
        archive: { ...APP, directory, creates: `${directory}/bin/run`, owner: 'news' },
      };
      expect((await runRule(rig, rule)).state).toBe('fixed');
      expect(['bin', 'bin/run', 'bin/other'].map((name) => uidOf(`${directory}/${name}`))).toEqual([
        uid,
        9,
        0,
      ]);
    }
  },
);

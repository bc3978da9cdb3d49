import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import {
  manualFinding,
  RejectedConfiguration,
} from '@/agent/compliance/definitions/define-rule-type';
import { fileContent } from '@/agent/compliance/rule-types/file-content';
import { SiteRig, write } from './site-rig';

const { inspect } = fileContent;

let rig: SiteRig;
beforeEach(() => {
  rig = new SiteRig();
});
afterEach(async () => {
  vi.restoreAllMocks();
  await rig.stop();
});

/** Makes `file-content` a type whose program rejects the word `bad` in its file. */
function askProgram(followUp = []) {
  vi.spyOn(fileContent, 'inspect').mockImplementation(async (wanted, machine) => {
    if ((await machine.files.text(wanted.file))?.includes('bad'))
      throw new RejectedConfiguration('the program rejects line 1');
    const finding = await inspect(wanted, machine);
    const commands = finding.changes.length > 0 ? followUp : [];
    return { ...finding, changes: [...finding.changes, ...commands] };
  });
}

const FAILING = [
  { is: 'command', object: 'index', words: ['false'], timeoutMs: 5_000, isFollowUp: true },
];
const RESTORED = 'the program rejects line 1; the previous files were restored';

test.each([
  ['the inspection afterwards', []],
  ['its follow-up command', FAILING],
])('a change that fails %s is restored, and other items stay', async (_, followUp) => {
  askProgram(followUp);
  const for_each = [{ name: 'a', text: 'bad' }];
  const rule = write('{{item.name}}', '{{item.text}}', { for_each });
  rig.deploy({ rules: { web: [write('b', 'old'), rule] } });
  expect((await rig.run('web'))[1]).toMatchObject({ state: 'error', reason: RESTORED });
  await rig.wait(600, 60);
  expect(rig.files('a')).toEqual(['old']);
});

test('only the rejected item is restored', async () => {
  askProgram();
  const for_each = ['b:new', 'a:bad', 'c:new'].map((each) => ({
    name: each[0],
    text: each.slice(2),
  }));
  rig.deploy({ rules: { web: [write('{{item.name}}', '{{item.text}}', { for_each })] } });
  await rig.run('web');
  expect(rig.files('a', 'b', 'c')).toEqual(['old', 'new', 'new']);
});

test('a rejected change is restored before its post-command can read it', async () => {
  askProgram();
  rig.deploy({ rules: { web: [write('a', 'bad', { post_commands: [rig.reload] })] } });
  expect(await rig.run('web')).toMatchObject([{ state: 'error', reason: RESTORED }]);
  expect([...rig.files('a'), ...rig.calls()]).toEqual(['old']);
});

test('files that the program accepts stay if a follow-up command fails', async () => {
  askProgram(FAILING);
  rig.deploy({ rules: { web: [write('a', 'new')] } });
  expect(await rig.run('web')).toMatchObject([{ state: 'error' }]);
  expect(rig.files('a')).toEqual(['new']);
});

test('with keep_on_failure, a rejected change stays', async () => {
  askProgram();
  rig.deploy({ rules: { web: [write('a', 'bad', { keep_on_failure: true })] } });
  await rig.run('web');
  expect(rig.files('a')).toEqual(['bad']);
});

test('a rule whose remaining drift a later rule removes converges in one pass', async () => {
  vi.spyOn(fileContent, 'inspect').mockImplementation(async (wanted, machine) => {
    const finding = await inspect(wanted, machine);
    const isLeft = wanted.file === '/etc/a' && (await machine.files.text('/etc/b')) === 'old';
    const difference = { what: 'trigger', expected: 'stopped', found: 'running' };
    return isLeft && finding.changes.length === 0 ? manualFinding([difference]) : finding;
  });
  rig.deploy({ rules: { web: [write('a', 'new'), write('b', 'new')] } });
  await rig.run('web');
  expect([rig.outstanding(), ...rig.files('a', 'b')]).toEqual([{}, 'new', 'new']);
});

test('a rule without proof is unknown, but runs its command and blocks nothing', async () => {
  vi.spyOn(fileContent, 'inspect').mockImplementation(async (wanted, machine) => ({
    ...(await inspect(wanted, machine)),
    ...(wanted.file === '/etc/a' && { doubt: 'the program did not answer' }),
  }));
  const rules = [
    write('a', 'new', { post_commands: [rig.reload] }),
    write('b', 'new', { after: 'a' }),
  ];
  rig.deploy({ rules: { web: rules } });
  const doubtful = { state: 'unknown', reason: 'the program did not answer' };
  expect(await rig.run('web')).toMatchObject([doubtful, { state: 'fixed' }]);
  expect([rig.outstanding(), ...rig.calls()]).toEqual([{}, 'reload new new']);
  expect(await rig.open.compliance.plan()).toMatchObject([doubtful, { state: 'compliant' }]);
});

test('a failed command does not restore a revoked key', async () => {
  const blob = Buffer.concat([Buffer.from('\0\0\0\x0bssh-ed25519\0\0\0 '), Buffer.alloc(32, 7)]);
  const key = `ssh-ed25519 ${blob.toString('base64')}`;
  rig.machine.put('/home/me/.ssh/authorized_keys', `${key}\n`, 0o600);
  const revocation = { user: 'me', keys: [key], present: false };
  rig.deploy({ rules: { web: [{ 'authorized-keys': revocation, post_commands: ['false'] }] } });
  expect(await rig.run('web')).toMatchObject([{ state: 'error' }]);
  expect(rig.machine.text('/home/me/.ssh/authorized_keys')).toBe('');
});

import { createHash } from 'node:crypto';
import { symlinkSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { findRuleType } from '@/agent/compliance/definitions/rule-types';
import { Contradictions } from '@/agent/compliance/planning/contradictions';
import { SiteRig, write } from './site-rig';

function key(name) {
  const head = Buffer.from('\0\0\0\x0bssh-ed25519\0\0\0 ');
  const blob = Buffer.concat([head, createHash('sha256').update(name).digest()]);
  return `ssh-ed25519 ${blob.toString('base64')} ${name}`;
}
const [ADA, BOB] = [key('ada'), key('bob')];

function contradicted(...rules) {
  const claims = rules.flatMap((rule, owner) => {
    const [[name, parameters]] = Object.entries(rule);
    const type = findRuleType(name);
    return type.manages(type.parameters.parse(parameters)).map((claim) => ({ ...claim, owner }));
  });
  const all = new Contradictions(claims);
  return claims.find((claim) => all.find(claim, (owner) => owner !== claim.owner))?.property;
}

const line = (more) => ({ 'file-line': { file: '/etc/a', ...more } });
const content = (more) => ({ 'file-content': { file: '/etc/a', ...more } });
const block = (text) => ({ 'file-block': { file: '/etc/a', start: '#<', end: '#>', block: text } });
const keys = (list, exclusive = false) => ({
  'authorized-keys': { user: 'deploy', keys: list, exclusive },
});
const user = (more) => ({ user: { name: 'ada', ...more } });
const job = (more) => ({ 'cron-job': { name: 'a', schedule: '0 1 * * *', command: 'x', ...more } });
const apt = (more) => ({ package: { packages: ['nginx'], ...more } });
const sshd = (settings) => ({ sshd: { settings } });
const rights = (more) => ({ 'file-rights': { file: '/etc/a', ...more } });
const sysctl = (key, value) => ({ sysctl: { key, value } });
const hosts = (address) => ({ 'hosts-entry': { address, names: ['db'] } });
const route = (more) => ({ route: { to: '10.1.0.0/16', ...more } });
const mount = (more) => ({ mount: { mount_point: '/srv', type: 'ext4', ...more } });

test.each([
  ['content', content({ content: 'a' }), content({ file: '/etc//a', content: 'b' })],
  ['content', content({ content: 'a\n' }), line({ line: 'b' })],
  ['content', line({ line: 'x=1', match: '^x=' }), line({ line: 'x=2', match: '^x' })],
  ['content', line({ line: 'x=1' }), line({ match: '^x', present: false })],
  ['content', block('a'), block('b')],
  ['content', block('x=1'), line({ line: 'x=2', match: '^x=' })],
  ['content', job({}), job({ command: 'y' })],
  ['content', hosts('10.0.0.1'), hosts('10.0.0.2')],
  ['content', { motd: { text: 'a' } }, content({ file: '/etc/motd', content: 'b' })],
  ['content', { 'login-banner': { text: 'a' } }, content({ file: '/etc/issue', content: 'b' })],
  ['existence', job({}), job({ present: false })],
  ['existence', line({ line: 'a' }), content({ present: false })],
  ['existence', content({ present: false }), { symlink: { link: '/etc/a', target: 'b' } }],
  ['existence', route({ via: '10.0.0.1' }), route({ present: false })],
  ['gateway', route({ via: '10.0.0.1' }), route({ via: '10.0.0.2' })],
  ['permissions', content({ content: '', permissions: '600' }), rights({ permissions: '644' })],
  ['owner', rights({ owner: 'ada' }), rights({ owner: 'bob' })],
  ['SSH keys', keys([ADA], true), keys([BOB], true)],
  ['SSH keys', keys([ADA], true), keys([BOB])],
  ['SSH keys', keys([ADA]), keys([`restrict ${ADA}`])],
  ['groups', user({ groups: ['adm'] }), user({ groups: ['sudo'] })],
  ['groups', user({ groups: ['adm'] }), user({ groups: ['sudo'], append: true })],
  ['shell', user({ shell: '/bin/sh' }), user({ shell: '/bin/bash' })],
  ['installation', apt({}), apt({ installed: false })],
  ['version', apt({ version: '1.2' }), apt({ at_least: '1.10' })],
  ['setting allowusers', sshd({ AllowUsers: 'ada' }), sshd({ allowusers: 'bob' })],
  [
    'value',
    { sysctl: { key: 'kernel.sysrq', value: 0, also_accept: [16] } },
    sysctl('kernel.sysrq', 1),
  ],
  ['value', sysctl('net.ipv4.ip_forward', 1), sysctl('net/ipv4/ip_forward', 0)],
  [
    'status',
    { service: { service: 'ssh', running: true } },
    { service: { service: 'ssh.service', running: false } },
  ],
])('these rules contradict on the %s: %j, %j', (property, one, other) => {
  expect([contradicted(one, other), contradicted(other, one)]).toEqual([property, property]);
});

test.each([
  [content({ content: 'a' }), content({ content: 'a', permissions: '600' })],
  [content({ content: 'a\nb\n' }), line({ line: 'b' })],
  [content({ content: 'a\n' }), line({ line: 'b', present: false })],
  [line({ line: 'a' }), line({ line: 'b' })],
  [block('x=1'), line({ line: 'x=1', match: '^x=' })],
  [block('a'), line({ line: 'b' })],
  [content({ content: '' }), { symlink: { link: '/etc/a', present: false } }],
  [rights({ owner: 'root' }), rights({ owner: 0 })],
  [hosts('10.0.0.1'), hosts('fd00::1')],
  [job({}), job({ schedule: '00 01 * * *' })],
  [keys([ADA]), keys([BOB])],
  [keys([ADA, BOB], true), keys([BOB])],
  [keys([ADA]), keys([`${ADA} on her laptop`])],
  [user({ groups: ['adm', 'sudo'] }), user({ groups: ['sudo'], append: true })],
  [user({ groups: ['adm'], append: true }), user({ groups: ['sudo'], append: true })],
  [user({ groups: ['ada', 'adm'] }), user({ groups: ['adm'] })],
  [user({ gid: 'staff' }), user({ gid: 50 })],
  [apt({ version: '1.10' }), apt({ at_least: '1.2' })],
  [apt({ version: '1.2' }), apt({ version: '1.2-3' })],
  [sshd({ LoginGraceTime: '1m' }), sshd({ LoginGraceTime: 60 })],
  [sshd({ PermitRootLogin: 'without-password' }), sshd({ PermitRootLogin: 'prohibit-password' })],
  [route({ via: '10.0.0.1' }), route({ via: '10.0.0.2', present: false })],
  [mount({ device: '/dev/sdb1' }), mount({ device: 'LABEL=data' })],
  [mount({ device: '/dev/vg/data' }), mount({ device: '/dev/mapper/vg-data' })],
])('these rules agree: %j, %j', (one, other) => {
  expect([contradicted(one, other), contradicted(other, one)]).toEqual([undefined, undefined]);
});

describe('in a pass', () => {
  let rig: SiteRig;
  beforeEach(() => {
    rig = new SiteRig();
  });
  afterEach(() => rig.stop());

  test('two files that contradict are both named, and neither is applied', async () => {
    rig.deploy({ rules: { one: [write('a', '1'), write('b', 'new')], two: [write('a', '2')] } });
    const [first] = await rig.run('two');
    await rig.wait(600, 60);
    expect(first).toMatchObject({ state: 'drifted', hold: 'manual' });
    expect(first.reason).toBe(
      '"test.two: a" and "test.one: a" contradict each other on the content of /etc/a, so neither is applied; change or remove one of them',
    );
    expect(rig.files('a', 'b')).toEqual(['old', 'new']);
    rig.deploy({ rules: { one: [write('a', '1')] } });
    await rig.wait();
    expect(rig.files('a')).toEqual(['1']);
  });

  test('a new rule does not overwrite what a generator has written', async () => {
    const generators = { a: { text: 'generated' } };
    rig.deploy({ generators });
    await rig.wait(120);
    rig.deploy({ generators, rules: { one: [write('a', '1')] } });
    await rig.wait(120);
    expect(rig.files('a')).toEqual(['generated']);
    expect(rig.outstanding().a).toContain('"test.one: a" and test.generators.a contradict');
  });

  test('only the contradicting items of a rule are held, unless it has a command', async () => {
    const rule = {
      name: 'items',
      for_each: [
        { name: 'x', to: 'a' },
        { name: 'y', to: 'a' },
        { name: 'z', to: 'b' },
      ],
      'file-content': { file: '/etc/{{item.to}}', content: '{{item.name}}' },
    };
    rig.deploy({ rules: { one: [{ ...rule, post_commands: [rig.reload] }] } });
    await rig.run('one');
    expect([...rig.files('a', 'b'), ...rig.calls()]).toEqual(['old', 'old']);
    rig.deploy({ rules: { one: [rule] } });
    const [{ state, reason }] = await rig.run('one');
    expect([state, ...rig.files('a', 'b')]).toEqual(['drifted', 'old', 'z']);
    expect(reason).toContain('items x and y of for_each contradict each other');
  });

  test.each([
    ['is audit-only', { mode: 'audit' }],
    ['does not apply here', { if: "is_in_group('db')" }],
  ])('a rule that %s contradicts nothing', async (_, settings) => {
    const two = { ...settings, rules: [write('a', '2')] };
    rig.deploy({ rules: { one: [write('a', '1')], two } });
    expect(await rig.run('one')).toMatchObject([{ state: 'fixed' }]);
  });

  test('a stage of a sequence that ends its own condition is applied', async () => {
    const isFirst = { if: `not file_exists('${rig.machine.at('/etc/done')}')` };
    const last = { ...write('a', 'serving'), name: 'last' };
    rig.deploy({ rules: { one: [write('a', 'maintenance', isFirst), write('done', ''), last] } });
    await rig.run('one');
    const states = (await rig.run('one')).map(({ state }) => state);
    expect([...states, ...rig.files('a')]).toEqual([
      ...['not-eligible', 'compliant', 'compliant'],
      'serving',
    ]);
  });

  test('deleting one of two looping rules ends the suspension of the other', async () => {
    const one = [write('a', '1')];
    rig.deploy({ rules: { one, two: [write('a', '2', { if: "file_exists('/')" })] } });
    for (const name of ['one', 'two', 'one', 'two', 'one', 'two']) await rig.run(name);
    rig.machine.put('/etc/a', 'edited');
    expect(await rig.run('one')).toMatchObject([{ hold: 'loop' }]);
    rig.deploy({ rules: { one } });
    expect(await rig.run('one')).toMatchObject([{ state: 'fixed' }]);
  });

  describe('a removal of access', () => {
    const FILE = '/home/me/.ssh/authorized_keys';
    const revoke = [{ 'authorized-keys': { user: '*', keys: [BOB], present: false } }];
    beforeEach(() => rig.machine.put(FILE, `${ADA}\n${BOB}\n`, 0o600));

    test.each([
      { 'authorized-keys': { user: 'me', keys: [ADA, BOB] } },
      { 'authorized-keys': { user: 'me', keys: [ADA, BOB], exclusive: true } },
      { for_each: [ADA, BOB], 'authorized-keys': { user: 'me', keys: ['{{item.value}}'] } },
      { 'file-content': { file: FILE, content: `${ADA}\n${BOB}\n` } },
      { 'file-block': { file: FILE, start: '#<', end: '#>', block: `no-pty ${BOB}` } },
      { 'file-line': { file: FILE, line: BOB } },
    ])('wins over %j, whichever runs first', async (rule) => {
      rig.deploy({ rules: { admins: [rule], revoke } });
      const [planned] = await rig.open.compliance.plan('admins');
      expect(planned.overriddenBy).toEqual(['test.revoke']);
      await rig.run('revoke');
      await rig.open.compliance.stop();
      rig.open = rig.start();
      rig.loadPack();
      const [{ reason }] = await rig.run('admins');
      expect(reason).toContain('the removal of access in test.revoke overrides');
      await rig.wait(3_600, 300);
      expect(rig.machine.text(FILE)).toContain(ADA);
      expect(rig.machine.text(FILE)).not.toContain(BOB);
      expect(rig.outstanding()).toEqual({});
    });

    test('wins over a rule that writes the target of a linked key file', async () => {
      rig.machine.put('/etc/shared', `${BOB}\n`);
      symlinkSync('../../../etc/shared', rig.machine.at(`${FILE}2`));
      const shared = content({ file: '/etc/shared', content: `${ADA}\n${BOB}\n` });
      const copy = content({ file: '/etc/bob.pub', content: `${BOB}\n` });
      rig.deploy({ rules: { admins: [shared, copy], revoke } });
      await rig.run('admins');
      expect(rig.files('shared', 'bob.pub')).toEqual([`${ADA}\n`, `${BOB}\n`]);
    });

    test('is never suspended by loop detection', async () => {
      rig.deploy({ rules: { revoke } });
      for (let turn = 0; turn < 8; turn++) {
        rig.machine.put(FILE, `${BOB}\n`, 0o600);
        await rig.run('revoke');
        expect(rig.machine.text(FILE)).toBe('');
      }
    });

    test('does not take a key out of a list of revoked keys', async () => {
      const list = { 'file-line': { file: '/etc/ssh/revoked_keys/all', line: BOB } };
      rig.machine.put('/etc/ssh/revoked_keys/all', '');
      rig.deploy({ rules: { list: [list], revoke } });
      await rig.run('list');
      expect(rig.machine.text('/etc/ssh/revoked_keys/all')).toBe(`${BOB}\n`);
    });

    test('keeps a deleted account, its keys, sudo entries and jobs away', async () => {
      const admins = [
        { user: { name: 'bob' } },
        { 'authorized-keys': { user: 'bob', keys: [BOB] } },
        { sudoers: { name: 'bob', entry: 'bob ALL=(ALL) ALL' } },
        job({ user: 'bob' }),
        line({ file: '/etc/crontab', line: '0 1 * * * bob x' }),
        write('a', 'new'),
      ];
      rig.deploy({ rules: { admins, gone: [{ user: { name: 'bob', present: false } }] } });
      const states = (await rig.run('admins')).map(({ state }) => state);
      expect(states).toEqual([...Array(5).fill('not-eligible'), 'fixed']);
      expect(await rig.run('gone')).toMatchObject([{ state: 'compliant' }]);
    });

    test('creates a locked account only as locked', async () => {
      const lock = [{ user: { name: 'bob', locked: true, create: false } }];
      rig.deploy({ rules: { admins: [{ user: { name: 'bob', locked: false } }], lock } });
      const [{ planned }] = await rig.open.compliance.plan('admins');
      expect(planned[0].text).toMatch(/useradd .*--expiredate 1 /);
    });
  });
});

test.each([0, 438])(
  'a sysctl rule agrees with another that sets the accepted value %d',
  (value) => {
    const accepting = { sysctl: { key: 'kernel.sysrq', value: 0, also_accept: [438] } };
    expect(contradicted(accepting, sysctl('kernel.sysrq', value))).toBeUndefined();
  },
);

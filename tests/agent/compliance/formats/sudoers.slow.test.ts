import { chmodSync } from 'node:fs';
import { expect, test } from 'vitest';
import { RejectedConfiguration } from '@/agent/compliance/definitions/define-rule-type';
import { remainingRightsFinding } from '@/agent/compliance/inspection/sudo-grants';
import { sudoers } from '@/agent/compliance/rule-types/sudoers';
import {
  canCompareWith,
  expectAgreement,
  filesOf,
  installPrograms,
  runInside,
  testMachine,
} from './differential';

const FILE = '/etc/sudoers.d/deploy';
const entry = 'deploy ALL=(root) NOPASSWD: /bin/ls a=b, /bin/id';
const SPELLINGS = [
  'deploy\tALL = ( root ) NOPASSWD:/bin/ls  a=b,/bin/id # x',
  entry.replace(', ', ', \\\n  '),
  entry.replace('a=b', 'a = b'),
  entry.replace('NOPASSWD: ', ''),
  `# x \\\n${entry}`,
  `# ${entry}`,
  '#1000 ALL=ALL',
  '',
];

test.runIf(canCompareWith('/usr/sbin/visudo', '/usr/bin/cvtsudoers')).each([
  [FILE, await filesOf(SPELLINGS, 6)],
  [
    '/etc/sudoers',
    [
      '#includedir /etc/sudoers.d\n',
      '@includedir /etc/sudoers.d/\n',
      '# includedir /etc/sudoers.d\n',
      '#@includedir /etc/sudoers.d\n',
      '@include sudoers.d/deploy\n',
    ],
  ],
])('%s agrees with visudo and cvtsudoers', async (path, texts) => {
  const machine = testMachine();
  installPrograms(machine, '/usr/sbin/visudo');
  machine.put('/etc/sudoers', '@includedir /etc/sudoers.d\n', 0o440);
  machine.put(FILE, `${entry}\n`, 0o440);
  const policy = () =>
    runInside(machine, 'if visudo -cq; then cvtsudoers -f json /etc/sudoers; fi');
  const expected = policy();
  expect(expected).toContain('/bin/id');
  await expectAgreement(machine, {
    type: sudoers,
    parameters: { name: 'deploy', entry },
    path,
    mode: 0o440,
    texts,
    isInEffect: () => policy() === expected,
  });
});

const withSudo = test.runIf(canCompareWith('/usr/sbin/visudo', '/usr/bin/sudo'));

function sudoHost(own: string) {
  const machine = testMachine();
  installPrograms(machine, '/usr/sbin/visudo');
  machine.put('/etc/passwd', 'root:x:0:0::/:/bin/sh\ndeploy:x:900:900::/:/bin/sh\n');
  machine.put('/etc/pam.d/sudo', 'account required pam_permit.so\n');
  machine.put('/etc/sudoers', 'root ALL=(ALL) ALL\n@includedir /etc/sudoers.d\n', 0o440);
  machine.put(FILE, `${own}\n`, 0o440);
  return { machine, inspect: () => machine.inspect(sudoers, { name: 'deploy', entry: own }) };
}

withSudo.each([
  ['other ALL=ALL', []],
  ['deploy ALL=!/usr/bin/id', [{ found: 'denied' }]],
  ['Deploy ALL=(ALL) !ALL', [{ found: 'denied' }]],
])('a later entry %j gives %j', async (later, differences) => {
  const { machine, inspect } = sudoHost('deploy ALL=(root) NOPASSWD: /usr/bin/id');
  machine.put('/etc/sudoers.d/later', `${later}\n`);
  expect(await inspect()).toMatchObject({ differences });
});

const LS = 'deploy ALL=(root) NOPASSWD: /usr/bin/true, /usr/bin/ls a=b';

withSudo.each([
  [LS, '', '', []],
  [LS, 'deploy ALL=(ALL) ALL', '', []],
  [LS, '', 'deploy ALL=(ALL) ALL', ['a password', 'a password']],
  [LS, '', 'deploy ALL=PASSWD: /usr/bin/ls', ['a password']],
  [LS, '', 'deploy ALL=ALL, NOPASSWD: ALL', []],
  [LS, '', 'deploy ALL=(nobody) ALL', []],
  [LS, '', 'deploy ALL=!/usr/bin/ls', ['denied']],
  [LS, '', 'deploy ALL=!/usr/bin/su', []],
  [LS, '', 'deploy ALL=/usr/bin/l*', ['unknown']],
  ['%ops ALL=(ALL:ALL) NOPASSWD: ALL', '', 'deploy ALL=ALL', ['a password']],
  ['Cmnd_Alias A=/usr/bin/id\ndeploy ALL=NOPASSWD: A', 'deploy ALL=ALL', '', []],
  ['Cmnd_Alias A=/usr/bin/id\ndeploy ALL=NOPASSWD: A', '', 'deploy ALL=ALL', ['a password']],
  ['deploy ALL=NOPASSWD: /usr/bin/id, PASSWD: ALL', '', '', []],
  ['deploy ALL=ALL, !/usr/bin/true', '', '', []],
  ['deploy ALL=NOPASSWD: /opt/later *, /opt/x a\\:b, /usr/bin/id ""', 'deploy ALL=ALL', '', []],
])('%j after %j and before %j gives %j', async (own, earlier, later, expected) => {
  const { machine, inspect } = sudoHost(own);
  machine.put('/etc/group', 'root:x:0:\nops:x:50:deploy\n');
  machine.put('/etc/sudoers.d/a', `${earlier}\n`);
  machine.put('/etc/sudoers.d/later', `${later}\n`);
  const { differences, doubt } = await inspect();
  expect([...differences.map(({ found }) => found), ...(doubt ? ['unknown'] : [])]).toEqual(
    expected,
  );
});

withSudo.each([
  ['%ops ALL=ALL', [{ found: 'rights' }]],
  ['%other ALL=ALL', []],
])('with %j, a user who remains has %j', async (own, differences) => {
  const { machine } = sudoHost(own);
  machine.put('/etc/group', 'root:x:0:\nops:x:50:deploy\n');
  expect(await remainingRightsFinding('deploy', machine.view)).toMatchObject({ differences });
});

withSudo('a directory that sudo skips is reported', async () => {
  const { machine, inspect } = sudoHost(entry);
  chmodSync(machine.at('/etc/sudoers.d'), 0o777);
  expect(await inspect()).toMatchObject({ differences: [{ found: 'skipped' }] });
});

withSudo.each([
  ['Cmnd_Alias A = /bin/id', true],
  ['nonsense (', false],
])('the error %j in another file is attributed to the entry: %s', async (later, isOwn) => {
  const { machine, inspect } = sudoHost('Cmnd_Alias A = /bin/ls');
  machine.put('/etc/sudoers.d/later', `${later}\n`);
  const result = await inspect().catch((thrown) => thrown);
  expect(isOwn ? result.message : result.doubt).toContain('visudo rejects the policy');
  expect(result instanceof RejectedConfiguration).toBe(isOwn);
});

withSudo.each(['visudo', 'sudo'])('an entry is in doubt if %s fails', async (program) => {
  const { machine, inspect } = sudoHost(entry.replace(' a=b', ''));
  const script = 'case " $* " in *" $0 "*) echo broken >&2; exit 1 ;; *) exec "$@" ;; esac';
  machine.askPrefix = ['sh', '-c', script, program, ...machine.askPrefix];
  expect(await inspect()).toMatchObject({
    differences: [],
    doubt: expect.stringMatching(/broken/),
  });
});

withSudo('removing a file that is included by name is rejected', async () => {
  const { machine } = sudoHost(entry);
  machine.put('/etc/sudoers', `@include ${FILE}\n`, 0o440);
  await expect(machine.mend(sudoers, { name: 'deploy', present: false })).rejects.toThrow(
    RejectedConfiguration,
  );
});

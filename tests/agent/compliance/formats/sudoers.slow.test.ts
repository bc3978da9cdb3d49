import { expect, test } from 'vitest';
import { sudoers } from '@/agent/compliance/rule-types/sudoers';
import { canCompareWith, expectAgreement, filesOf, runInside, testMachine } from './differential';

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
  [FILE, filesOf(SPELLINGS, 6)],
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

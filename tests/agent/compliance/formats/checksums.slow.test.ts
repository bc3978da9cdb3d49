import { expect, test } from 'vitest';
import { fileIntegrity } from '@/agent/compliance/rule-types/file-integrity';
import { canCompareWith, expectAgreement, filesOf, runInside, testMachine } from './differential';

test.runIf(canCompareWith('/usr/bin/sha256sum'))(
  'checksum files agree with sha256sum',
  async () => {
    const machine = testMachine();
    for (const path of ['/etc/a', '/etc/b\\c']) machine.put(path, 'x');
    const lines = runInside(machine, 'sha256sum -b /etc/[ab]*; sha256sum --tag /etc/[ab]*')
      .trim()
      .split('\n');
    const hash = lines[0]?.slice(0, 64);
    await expectAgreement(machine, {
      type: fileIntegrity,
      parameters: { baseline: '/sums' },
      path: '/sums',
      texts: await filesOf(
        [...lines, `# x\n\n${hash?.toUpperCase()}  /etc/a\r`, `${hash}  /etc/group`],
        5,
      ),
      isInEffect: () =>
        runInside(machine, 'sha256sum --status --strict -c sums || echo failed') === '',
    });
  },
);

test('an empty checksum file is an error', async () => {
  const machine = testMachine();
  machine.put('/sums', '');
  await expect(machine.inspect(fileIntegrity, { baseline: '/sums' })).rejects.toThrow(
    'contains no checksums',
  );
});

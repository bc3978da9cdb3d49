// @module-tag linux
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createMachineView } from '@/agent/compliance/inspection/machine-view';
import { textFinding } from '@/agent/compliance/inspection/text-finding';

test.each([
  ['/etc/shadow', 'line 1 of /etc/shadow (account bob)'],
  ['/etc/tokens', 'line 1 of /etc/tokens'],
])('a difference in the private file %s reveals only "%s"', async (file, what) => {
  const root = mkdtempSync(join(tmpdir(), 'opsbro-text-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'etc'));
  writeFileSync(join(root, file), 'bob:secret:1\n', { mode: 0o600 });
  const { differences } = await textFinding({ file }, createMachineView({ root }), () => '');
  expect(differences).toEqual([
    {
      what,
      expected: 'the content defined by the rule',
      found: 'a mismatch (private content hidden)',
    },
  ]);
  const forbidden = await textFinding(
    { file },
    createMachineView({ root }),
    () => '',
    () => true,
  );
  expect(forbidden.differences).toEqual([
    {
      what,
      expected: 'no such line',
      found: 'a line that the rule forbids (private content hidden)',
    },
  ]);
});

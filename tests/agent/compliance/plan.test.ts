// @module-tag linux
import { afterEach, expect, test } from 'vitest';
import { ComplianceRig } from './compliance-rig';

let rig: ComplianceRig;
afterEach(() => rig.stop());

const motd = (mode: string) => `
summary: x
mode: ${mode}
rule:
  file-line: {file: /etc/motd, line: "five", match: "^fi"}
  post_commands: [[run-parts, /etc/update-motd.d]]
`;

test('a plan shows a diff and follow-ups, and changes nothing', async () => {
  rig = new ComplianceRig();
  rig.machine.put('/etc/motd', 'one\ntwo\nthree\nfour\nfife\nsix');
  rig.load({ motd: motd('enforce') });
  const [rule] = await rig.open.compliance.plan();
  expect(rule).toMatchObject({ rules: 'test.motd', name: 'file-line', state: 'drifted' });
  expect(rule?.planned.map(({ text, refusal }) => [text, refusal])).toEqual([
    ['write /etc/motd', ''],
    ['run run-parts /etc/update-motd.d', ''],
  ]);
  expect(rule?.planned[0]?.diff.split('\n').slice(2)).toEqual([
    '@@ -2,5 +2,5 @@',
    ' two',
    ' three',
    ' four',
    '-fife',
    '-six',
    '\\ No newline at end of file',
    '+five',
    '+six',
  ]);
  expect(rig.machine.text('/etc/motd')).toContain('fife');
});

test('a plan reports what blocks a change', async () => {
  rig = new ComplianceRig('');
  rig.load({ look: motd('audit'), mend: motd('enforce') });
  const plan = await rig.open.compliance.plan();
  expect(plan.map(({ planned }) => planned[0]?.refusal)).toEqual([
    'the rule only audits',
    'file-line is not allowed to change this host; add it to enforce in the allowlist',
  ]);
});

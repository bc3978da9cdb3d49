// @module-tag linux
import { expect, onTestFinished, test } from 'vitest';
import { language, surroundings } from '../monitoring/checks/check-file';
import { ComplianceRig } from './compliance-rig';

const MOUNTED = "file_exists('/mnt/shared')";
const GUARDED = `not is_missing(${MOUNTED}) and ${MOUNTED}`;
const motd = (content: string) => ({ file: '/etc/motd', content });
const environment = (name: string, condition?: string) => ({
  name,
  if: condition,
  parameters: motd(name),
});
const choosing = (...environments: object[]) => ({ rule: { type: 'file-content', environments } });

/** Audits a rule file on a host whose file queries never return, and whose motd is "local". */
async function stateOf(file: object) {
  const rig = new ComplianceRig();
  onTestFinished(() => rig.stop());
  const around = surroundings(() => ({}), rig.clock);
  const host = { fileKind: () => new Promise(() => undefined) };
  await rig.open.compliance.stop();
  rig.open = rig.start(undefined, {
    evaluator: { language, surroundings: (roots) => ({ ...around(roots), host }) },
  });
  rig.machine.put('/etc/motd', 'local');
  rig.load({ motd: JSON.stringify({ summary: 'Message', mode: 'audit', ...file }) });
  const states = [];
  void rig.run('motd').then(([{ state }]) => states.push(state));
  await expect.poll(() => rig.clock.advance(6_000).then(() => states)).toHaveLength(1);
  return states[0];
}

test.each([
  ['a file', { if: GUARDED, rule: { 'file-content': motd('local') } }],
  ['a rule', { rules: [{ name: 'Message', if: GUARDED, 'file-content': motd('local') }] }],
  ['the only environment', choosing(environment('shared', GUARDED))],
  ['the last match', choosing(environment('shared', GUARDED), environment('local', 'False'))],
  [
    'an environment without a guard',
    choosing(environment('shared', MOUNTED), environment('local')),
  ],
])('a timeout in the condition of %s makes the rule unknown', async (_, file) => {
  expect(await stateOf(file)).toBe('unknown');
});

test('a guarded environment falls back to the next one after a timeout, as in 0.4.0', async () => {
  const file = choosing(environment('shared', GUARDED), environment('local'));
  expect(await stateOf(file)).toBe('compliant');
});

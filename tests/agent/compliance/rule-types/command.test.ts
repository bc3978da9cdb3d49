// @module-tag linux
import { afterEach, expect, test } from 'vitest';
import { ComplianceRig } from '../compliance-rig';

let rig: ComplianceRig;
afterEach(() => rig.stop());

function load(): void {
  const run = `[touch, ${rig.machine.at('/done')}]`;
  rig.load({
    once: `summary: x\nmode: enforce\nrule:\n  command: {run: ${run}, creates: /done}\n`,
  });
}

test('a command runs only until its file exists', async () => {
  rig = new ComplianceRig();
  load();
  expect(await rig.run('once')).toMatchObject([{ state: 'fixed' }]);
  expect(await rig.run('once')).toMatchObject([{ state: 'compliant' }]);
});

test('the owner has to allow the command itself, not only the type of the rule', async () => {
  rig = new ComplianceRig('enforce: ["*"]\nfiles: [/]\nexec: [touch /elsewhere]\n');
  load();
  const [rule] = await rig.run('once');
  expect([rule?.state, rule?.reason]).toEqual([
    'drifted',
    expect.stringContaining('add it to exec'),
  ]);
  expect(rig.machine.text('/done')).toBeUndefined();
});

// @module-tag linux
import { mkdirSync } from 'node:fs';
import { afterEach, expect, test } from 'vitest';
import { ComplianceRig, rulePack } from './compliance-rig';

let rig: ComplianceRig;
afterEach(() => rig.stop());

const RULES = `
summary: x
rules:
  - {name: greeting, file-content: {file: /etc/motd, content: hello}}
  - {name: os, file-content: {file: "/etc/{{collector.later.name}}", content: ""}}
`;

test('drift start time and history survive a restart', async () => {
  rig = new ComplianceRig();
  mkdirSync(rig.machine.at('/data'), { recursive: true });
  rig.load({ motd: RULES });
  await rig.run('motd');
  const sinceMs = rig.clock.wallMs();
  await rig.open.compliance.stop();

  await rig.clock.advance(100_000);
  const { compliance } = rig.start();
  compliance.load([rulePack({ motd: RULES })]);
  expect(compliance.reports()[0]?.rules[0]).toMatchObject({ state: 'drifted', sinceMs });
  rig.machine.put('/etc/motd', 'hello');
  await compliance.run('motd');
  expect(compliance.history().map(({ rule, from, to }) => [rule, from, to])).toEqual([
    ['greeting', 'pending', 'drifted'],
    ['os', 'pending', 'unknown'],
    ['greeting', 'drifted', 'compliant'],
  ]);
  await compliance.stop();
});

test('evidence does not quote restricted content', async () => {
  rig = new ComplianceRig();
  rig.machine.put('/etc/motd', 'password=tiger', 0o640);
  rig.load({ motd: RULES });
  const [rule] = await rig.run('motd');
  expect(rule?.state).toBe('drifted');
  expect(JSON.stringify(rule)).not.toMatch(/tiger|hello/);
});

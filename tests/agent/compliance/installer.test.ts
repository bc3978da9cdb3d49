// @module-tag linux
import { beforeEach, expect, test } from 'vitest';
import { ComplianceRig } from './compliance-rig';

let rig: ComplianceRig;
beforeEach(() => {
  rig = new ComplianceRig();
  rig.machine.put('/usr/bin/apt-get', '');
  rig.machine.put('/var/lib/dpkg/status', 'Package: a\nStatus: install ok installed\nVersion: 1\n');
  return () => rig.stop();
});

const ENVIRONMENTS = `environments:
      - {name: old, if: "{{collector.system.os}} == 'redhat'", parameters: {packages: [bind-dnsmasq]}}
      - {name: debian, if: "{{collector.system.os}} == 'debian'", parameters: {packages: [dnsmasq]}}
      - {name: others, parameters: {packages: [dnsmasq-base]}}
`;

test('an installer uses the packages of the first matching environment', async () => {
  rig.load({ dns: `summary: x\nrule:\n    package: {}\n    ${ENVIRONMENTS}` });
  expect(await installed()).toEqual(['dnsmasq']);
});

test('original-format installers also use the first matching environment', async () => {
  const rule = `rule:\n    type: package-install\n    ${ENVIRONMENTS}`;
  rig.load({ dns: `verify_if: "True"\nmode: enforcing\n${rule}` }, 'compliance');
  expect(await installed()).toEqual(['dnsmasq']);
});

async function installed(): Promise<(string | undefined)[]> {
  const [rule] = await rig.open.compliance.plan();
  const texts = rule?.planned.map(({ text }) => text) ?? [];
  return texts
    .filter((text) => text.includes(' install '))
    .map((text) => / -- ([^(]*[^( ])/.exec(text)?.[1]);
}

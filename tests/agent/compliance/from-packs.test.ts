// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { withParameters } from '@/common/packs/edits/level-parameters';
import { withoutValues, withValues } from '@/common/packs/edits/set-values';
import { PackBench } from '../packs/pack-bench';
import { ComplianceRig } from './compliance-rig';

let bench: PackBench;
let rig: ComplianceRig;
beforeEach(() => {
  bench = new PackBench();
  rig = new ComplianceRig();
  bench.pack('core/site');
});
afterEach(async () => {
  bench[Symbol.dispose]();
  await rig.stop();
});

const RULES = `summary: The greeting.
mode: enforce
rule:
  file-content: {file: /etc/motd, content: "{{parameters.greeting}}"}
`;

test('rules load from packs, with parameters from the highest level', async () => {
  bench.write('core/site/compliance/motd.yaml', RULES);
  bench.write(
    'core/site/parameters.yaml',
    'greeting: { type: string, default: Hello, help: What people read. }\n',
  );
  bench.write('local/site/parameters.yaml', 'greeting: Moin\n');
  const { packs, faults } = bench.load();
  expect(faults).toEqual([]);

  rig.open.compliance.load(packs);
  expect(await rig.run('site.motd')).toMatchObject([{ state: 'fixed' }]);
  expect(rig.machine.text('/etc/motd')).toBe('Moin');
});

test("a level can disable rules, and the original's folder is equivalent", async () => {
  bench.write('core/site/compliance/motd.yaml', RULES);
  bench.write('local/site/compliance/motd.yaml', 'enabled: false\n');
  bench.write(
    'core/site/compliance/dns.yml',
    'compliance:\n  mode: enforcing\n  rule: {type: directory, parameters: {directory: /etc/x}}\n',
  );
  const { packs, faults } = bench.load();
  expect(faults).toEqual([]);
  rig.open.compliance.load(packs);
  expect(rig.open.compliance.reports().map(({ id }) => id)).toEqual(['site.dns']);
  // Its condition excludes every host until it is launched manually.
  expect(await rig.run('dns')).toMatchObject([{ state: 'fixed' }]);
});

test('a mapping parameter is set as a whole at another level, and supplies items', async () => {
  bench.write(
    'core/site/parameters.yaml',
    'hosts: { type: mapping, default: { a: 1 }, help: Hosts. }\n',
  );
  const first = withValues(
    '',
    ['hosts: { type: mapping, default: {}, help: x }'],
    ['hosts={default: 1}'],
  );
  expect(withoutValues(first, ['hosts'])).toBeNull();
  const hosts = 'hosts: { db: { address: 192.0.2.1, names: [db, db.test] } }';
  bench.write('local/site/parameters.yaml', withParameters(first, hosts));
  bench.write(
    'core/site/compliance/hosts.yaml',
    `summary: x
mode: enforce
rule:
  for_each: "{{parameters.hosts}}"
  hosts-entry: { address: "{{item.address}}", names: "{{item.names}}" }
`,
  );
  const { packs, faults } = bench.load();
  expect(faults).toEqual([]);
  rig.open.compliance.load(packs);
  expect(await rig.run('hosts')).toMatchObject([{ state: 'fixed', reason: '' }]);
  expect(rig.machine.text('/etc/hosts')).toMatch(/^192.0.2.1\sdb db.test\n$/);
});

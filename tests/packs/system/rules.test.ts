import { expect, test } from 'vitest';
import { clusterFacts } from '@/agent/monitoring/expression/cluster-facts';
import { createMachineFacts } from '@/agent/monitoring/expression/machine-facts';
import type {
  ComplianceMode,
  ComplianceReport,
  ComplianceState,
} from '@/common/compliance/compliance';
import { surroundings } from '../../agent/monitoring/checks/check-file';
import { shippedPack } from '../../support/pack-parameters';
import { packVerdicts } from '../../support/pack-verdicts';

/** A file with one rule. */
function file(id: string, mode: ComplianceMode, state: ComplianceState): ComplianceReport {
  const rule = { name: 'no root', type: 'line', state, sinceMs: 0, reason: '', atMs: 0 };
  return {
    ...{ id, mode, state, pack: 'ssh', level: 'core', path: '', summary: '', sinceMs: 0 },
    intervalMs: 60_000,
    rules: [{ ...rule, version: '1', differences: [], changes: [] }],
  };
}

/** The check's result on a node with these rules. */
async function said(drift: string, ...reports: readonly ComplianceReport[]): Promise<string> {
  const groups = { static: () => [], all: () => [] };
  const monitoring = { compliance: { stateOf: () => undefined, reports: () => reports } };
  const cluster = clusterFacts({ groups, cluster: undefined, monitoring }, () => false);
  const host = createMachineFacts({ cluster, environment: {} });
  const around = surroundings(() => ({}));
  const pack = shippedPack('system');
  const parameters = pack.parameters.map((each) =>
    each.name === 'drift' ? { ...each, value: drift } : each,
  );
  return packVerdicts({ ...pack, parameters }, (roots) => ({ ...around(roots), host })).check(
    'rules',
  );
}

test('drift alerts cover enforced rules, and other rules if configured', async () => {
  const kept = file('ssh.keys', 'enforce', 'drifted');
  const looked = file('ssh.baseline', 'audit', 'drifted');
  expect(await said('enforce', kept, looked)).toBe('warning: ssh.keys: no root');
  expect(await said('all', kept, looked)).toBe('warning: ssh.keys: no root; ssh.baseline: no root');
  expect(await said('enforce', file('ssh.keys', 'enforce', 'fixed'))).toBe(
    'ok: all rules are compliant',
  );
  expect(await said('enforce', looked)).toBe('not for this machine');
  expect(await said('none', kept, looked)).toBe('not for this machine');
});

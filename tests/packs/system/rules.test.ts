// @module-tag linux
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createMachineView } from '@/agent/compliance/inspection/machine-view';
import { fileLine } from '@/agent/compliance/rule-types/file-line';
import { clusterFacts } from '@/agent/monitoring/expression/cluster-facts';
import { createMachineFacts } from '@/agent/monitoring/expression/machine-facts';
import type {
  ComplianceMode,
  ComplianceReport,
  ComplianceState,
} from '@/common/compliance/compliance';
import { surroundings } from '../../agent/monitoring/checks/check-file';
import { RunningChecks } from '../../agent/monitoring/checks/running-checks';
import { shippedPack } from '../../support/pack-parameters';
import { packVerdicts } from '../../support/pack-verdicts';

/** A file with one rule. */
function file(id: string, mode: ComplianceMode, state: ComplianceState): ComplianceReport {
  const rule = { name: 'no root', type: 'line', state, sinceMs: 0, reason: 'cause', atMs: 0 };
  return {
    ...{ id, mode, state, pack: 'baseline', level: 'core', path: '', summary: '', sinceMs: 0 },
    intervalMs: 60_000,
    rules: [{ ...rule, version: '1', differences: [], changes: [] }],
  };
}

function clusterWith(reports: readonly ComplianceReport[]) {
  const groups = { static: () => [], all: () => [] };
  const monitoring = {
    compliance: { stateOf: () => undefined, reports: () => reports },
    enforcement: { waivers: { compliance: (id) => (id === 'ssh.waived' ? 'waived' : undefined) } },
  };
  return clusterFacts({ groups, cluster: undefined, monitoring }, () => false);
}

/** The check's result on a node with these rules. */
async function said(drift: string, ...reports: readonly ComplianceReport[]): Promise<string> {
  const host = createMachineFacts({ cluster: clusterWith(reports), environment: {} });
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
  expect(await said('enforce', kept, looked)).toBe('warning: ssh.keys: no root: cause');
  expect(await said('all', kept, looked)).toBe(
    'warning: ssh.baseline: no root: cause; ssh.keys: no root: cause',
  );
  expect(await said('enforce', file('ssh.keys', 'enforce', 'fixed'))).toBe(
    'ok: ssh.keys: no root: fixed',
  );
  expect(await said('enforce', looked)).toBe('not for this machine');
  expect(await said('none', kept, looked)).toBe('not for this machine');
});

test('a security rule alerts only after it has passed, until it passes or is accepted', async () => {
  const reports: ComplianceReport[] = [];
  const agent = new RunningChecks(shippedPack('system'));
  agent.cluster = clusterWith(reports);
  const checkAfter = async (state: ComplianceState) => {
    reports[0] = file('ssh.keys', 'audit', state);
    reports[1] = file('ssh.waived', 'audit', state);
    reports[2] = file('ssh.never', 'audit', 'drifted');
    await agent.collect(5);
    return agent.states('security');
  };
  const rule = 'ssh.keys: no root';
  expect(await checkAfter('compliant')).toEqual({ [rule]: 'ok', 'ssh.waived: no root': 'ok' });
  agent.restart();
  expect(await checkAfter('drifted')).toEqual({ [rule]: 'warning' });
  expect(agent.runner.report('security').output).toBe(
    `the security rule "no root" no longer passes: cause`,
  );
  expect(await checkAfter('error')).toEqual({ [rule]: 'unknown' });
  expect(await checkAfter('unknown')).toEqual({ [rule]: 'unknown' });
  await checkAfter('drifted');
  expect(agent.runner.forget(rule)).toEqual(['system.security']);
  expect(await checkAfter('drifted')).toEqual({});
  await checkAfter('compliant');
  expect(await checkAfter('drifted')).toEqual({ [rule]: 'warning' });
});

describe.each([
  ['/etc/passwd', ':x:0:', 0o644],
  ['/etc/shadow', '::', 0o600],
])('violations in %s', (path, match, mode) => {
  async function withOneViolation() {
    const root = mkdtempSync(join(tmpdir(), 'opsbro-security-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    mkdirSync(join(root, 'etc'));
    const reports: ComplianceReport[] = [];
    const agent = new RunningChecks(shippedPack('system'));
    agent.cluster = clusterWith(reports);
    const warningsAfter = async (report: ComplianceReport) => {
      reports[0] = report;
      await agent.collect(10);
      return Object.entries(agent.states('security')).flatMap(([name, state]) =>
        state === 'warning' ? [name] : [],
      );
    };
    const warningsWith = async (...accounts: string[]) => {
      writeFileSync(join(root, path), accounts.map((name) => `${name}${match}0\n`).join(''), {
        mode,
      });
      const { differences } = await fileLine.inspect(
        { file: path, match, present: false },
        createMachineView({ root }),
      );
      const report = file('a.b', 'audit', differences.length > 0 ? 'drifted' : 'compliant');
      return warningsAfter({ ...report, rules: [{ ...report.rules[0], differences }] });
    };
    await warningsWith();
    const [first] = await warningsWith('one');
    return { agent, first, warningsWith, warningsAfter };
  }
  const second = 'a.b: no root (account two)';

  test('alert and recover separately, wherever their lines move', async () => {
    const { agent, first, warningsWith } = await withOneViolation();
    expect(await warningsWith('two', 'one')).toEqual([first, second]);
    expect(await warningsWith('two')).toEqual([second]);
    expect(agent.states('security')[first]).toBe('ok');
  });

  test('are accepted one at a time, across errors and restarts, until removed', async () => {
    const { agent, first, warningsWith, warningsAfter } = await withOneViolation();
    agent.runner.forget(first);
    await warningsAfter(file('a.b', 'audit', 'error'));
    agent.restart();
    expect(await warningsWith('one', 'two')).toEqual([second]);
    await warningsWith('two');
    expect(await warningsWith('one', 'two')).toEqual([first, second]);
  });

  test('do not recover when the rule cannot be evaluated or stops applying', async () => {
    const { agent, first, warningsAfter } = await withOneViolation();
    expect(await warningsAfter(file('a.b', 'audit', 'error'))).toEqual([first]);
    await warningsAfter(file('a.other', 'audit', 'compliant'));
    expect(agent.states('security')).toEqual({ 'a.other: no root': 'ok' });
  });
});

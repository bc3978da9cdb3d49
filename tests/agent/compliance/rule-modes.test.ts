import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { clusterFacts } from '@/agent/monitoring/expression/cluster-facts';
import { rulesDescriptorOf } from '@/agent/reporting/rules-descriptor';
import { findRuleMode } from '@/common/compliance/rule-modes';
import { toJson } from '@/common/expression/json';
import { Meter } from '@/common/expression/limits';
import { documentForProtocol } from '@/common/protocol/node-document';
import { ComplianceRig, rulePack } from './compliance-rig';

const rules = (mode: string) => `summary: x
mode: ${mode}
rules:
  - { name: first, file-content: { file: /etc/first, content: "new\\n" } }
  - { name: second, file-content: { file: /etc/second, content: "new\\n" } }
`;
const entry = (rule: string, mode: string, group?: string) => ({ file: 'site', rule, mode, group });

function start(mode: string, ruleModes, allowlist?: string) {
  const rig = new ComplianceRig(allowlist);
  onTestFinished(() => rig.stop());
  for (const name of ['first', 'second']) rig.machine.put(`/etc/${name}`, 'old\n');
  const { compliance } = rig.open;
  compliance.load([{ ...rulePack({ site: rules(mode) }), ruleModes }]);
  const files = () =>
    ['first', 'second'].map((name) => readFileSync(rig.machine.at(`/etc/${name}`), 'utf8').trim());
  return { rig, compliance, files };
}

test.each([
  ['one rule of an audit', 'audit', [[entry('second', 'enforce')]], ['old', 'new']],
  ['its own group', 'audit', [[entry('first', 'enforce', 'linux')]], ['new', 'old']],
  ['another group', 'audit', [[entry('first', 'enforce', 'web')]], ['old', 'old']],
  ['an exception', 'enforce', [[entry('first', 'audit', 'linux')]], ['old', 'new']],
  ['another file', 'audit', [[{ ...entry('first', 'enforce'), file: 'x' }]], ['old', 'old']],
  ['unreadable modes', 'enforce', null, ['old', 'old']],
])('only the enforced rules change the host: %s', async (_, mode, modes, expected) => {
  const { rig, files } = start(mode, modes);
  await rig.run('site');
  expect(files()).toEqual(expected);
  expect(rig.open.outstanding()).toEqual([]);
});

test.each([
  [[[entry('a', 'enforce'), entry('a', 'audit', 'db')]], 'audit'],
  [[[entry('a', 'audit'), entry('a', 'enforce', 'db')]], 'enforce'],
  [[[entry('a', 'enforce', 'web'), entry('a', 'audit', 'db')]], 'audit'],
  [[[entry('a', 'enforce')], [entry('a', 'audit', 'db')]], 'enforce'],
  [[[entry('a', 'audit', 'mail')], [entry('a', 'enforce')]], 'enforce'],
  [[[entry('b', 'enforce')]], undefined],
])('precedence %#', (modes, expected) => {
  expect(findRuleMode(modes, 'a', (group) => ['web', 'db'].includes(group))).toBe(expected);
});

test('joining the group enforces the rule at once, and leaving it ends that', async () => {
  const { rig, compliance, files } = start('audit', [[entry('second', 'enforce', 'web')]]);
  const regroup = async (...groups: string[]) => {
    rig.groups.splice(0, 9, ...groups);
    compliance.groupsChanged();
    await rig.clock.advance(1_000);
    await compliance.settled();
    return compliance.reports()[0].rules.map(({ mode }) => mode);
  };
  await rig.run('site');
  expect(await regroup('web')).toEqual([undefined, 'enforce']);
  expect(files()).toEqual(['old', 'new']);
  rig.machine.put('/etc/second', 'old\n');
  expect(await regroup()).toEqual([undefined, undefined]);
  expect(files()).toEqual(['old', 'old']);
});

test('a blocked rule counts as enforced, and its neighbour does not', async () => {
  const { rig, compliance, files } = start('audit', [[entry('second', 'enforce')]], '');
  const report = await compliance.run('site');
  expect(files()).toEqual(['old', 'old']);
  expect(rig.open.outstanding().map(({ rule }) => rule)).toEqual(['second']);
  const facts = clusterFacts({ groups: {}, monitoring: { compliance } }, () => false);
  const drifted = (mode) => toJson(facts.driftedRules(mode), new Meter());
  expect(drifted('enforce')).toEqual(['test.site: second']);
  expect(drifted('audit')).toEqual(['test.site: first']);

  const json = JSON.stringify(rulesDescriptorOf(report, compliance.definitions()[0]));
  const modesAt = (protocol: number) =>
    JSON.parse(
      documentForProtocol(protocol, { kind: 'rules', key: report.id, json }).json,
    ).rules.map(({ mode }) => mode);
  expect(modesAt(13)).toEqual([undefined, 'enforce']);
  expect(modesAt(11)).toEqual([undefined, undefined]);
});

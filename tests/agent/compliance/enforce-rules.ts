import type { ComplianceRig } from './compliance-rig';

/** Loads these rules as one file, and runs it. */
export function runRules(rig: ComplianceRig, rules: readonly object[], mode = 'enforce') {
  const named = rules.map((rule, at) => ({ name: `rule ${at}`, ...rule }));
  rig.load({ site: JSON.stringify({ summary: 'x', mode, rules: named }) });
  return rig.run('site');
}

export async function runRule(rig: ComplianceRig, rule: object, mode = 'enforce') {
  return (await runRules(rig, [rule], mode))[0];
}

import { expect, test } from 'vitest';
import type { ComplianceState, RuleResult } from '@/common/compliance/compliance';
import {
  type ComplianceExport,
  exportCompliance,
} from '@/common/compliance/export/export-compliance';

function rule(name: string, state: ComplianceState): RuleResult {
  const differences =
    state === 'drifted'
      ? [{ what: 'line 1 of /etc/x', expected: '"<a>"', found: '"\u0007&"' }]
      : [];
  const known = { type: 'file-line', version: 'v1', reason: '', changes: [], sinceMs: 0, atMs: 0 };
  return { ...known, name, state, differences };
}

const STANDING: ComplianceExport = {
  host: 'web-1',
  atMs: Date.UTC(2026, 0, 2),
  reports: [
    {
      ...{ id: 'site.x', pack: 'site', level: 'local', path: '/packs/site/compliance/x.yaml' },
      ...{ summary: 'A <rule>', mode: 'audit', intervalMs: 60_000, state: 'drifted', sinceMs: 0 },
      rules: [rule('=kept', 'compliant'), rule('"odd"', 'drifted'), rule('mute', 'unknown')],
    },
  ],
};

test('JUnit: drift is a failure, unknown is an error, and the output is XML', () => {
  const text = exportCompliance(STANDING, 'junit');
  expect(text).toContain('hostname="web-1" timestamp="2026-01-02T00:00:00" tests="3" failures="1"');
  expect(text).toContain('<error message="unknown"/>');
  expect(text).toContain('&lt;a&gt;');
  expect(text).not.toContain('\u0007');
});

test('SARIF: each deviation is a result of a known rule, located at its rule file', () => {
  const { runs } = JSON.parse(exportCompliance(STANDING, 'sarif'));
  const [{ tool, results }] = runs;
  const ids = tool.driver.rules.map(({ id }: { id: string }) => id);
  expect(results.map(({ ruleId, level }: Record<string, string>) => [ruleId, level])).toEqual([
    [ids[1], 'error'],
    [ids[2], 'warning'],
  ]);
  const [{ physicalLocation }] = results[0].locations;
  expect(physicalLocation.artifactLocation.uri).toBe('file:///packs/site/compliance/x.yaml');
});

test('CSV and HTML include every rule and escape formulas and markup', () => {
  expect(exportCompliance(STANDING, 'csv').split('\r\n')[1]).toMatch(/^web-1,site\.x,'=kept,/);
  const html = exportCompliance(STANDING, 'html');
  expect(html).toContain('A &lt;rule&gt;');
  expect(html).toContain('1 failing, 1 unknown, 1 compliant');
});

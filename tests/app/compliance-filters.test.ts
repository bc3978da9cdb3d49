import { expect, test } from 'vitest';
import {
  filterRules,
  type RuleFilter,
} from '@/app/(dashboard)/compliance/_components/filter-rules';
import { NO_RULES } from '@/common/compliance/compliance-view';

const overview = {
  files: [{ id: 'site.ssh', pack: 'site', summary: 'Remote login', mode: 'enforce' }],
  rows: [
    { rules: 'site.ssh', rule: 'broken', counts: { ...NO_RULES, error: 1 } },
    { rules: 'site.ssh', rule: 'good', title: 'No root', counts: { ...NO_RULES, compliant: 2 } },
    { rules: 'site.motd', rule: 'silent', counts: { ...NO_RULES, compliant: 1, 'no-report': 1 } },
    { rules: 'site.motd', rule: 'unused', counts: { ...NO_RULES, 'not-eligible': 2 } },
  ],
} as const;

test.each<[Partial<RuleFilter>, string[]]>([
  [{ result: 'failing' }, ['broken']],
  [{ result: 'compliant' }, ['good']],
  [{ result: 'no-report' }, ['silent']],
  [{ mode: 'enforce' }, ['broken', 'good']],
  [{ q: 'ROOT login' }, ['good']],
])('%j selects %j', (filter, expected) => {
  const rows = filterRules(overview, { q: '', result: 'all', mode: 'all', ...filter });
  expect(rows.map(({ rule }) => rule)).toEqual(expected);
});

test("a rule's own modes replace or add to its file's", () => {
  const modes = [
    { rules: 'site.ssh', rule: 'broken', mode: 'audit' },
    { rules: 'site.motd', rule: 'silent', group: 'web', mode: 'enforce' },
  ];
  const rows = filterRules(overview, { q: '', result: 'all', mode: 'enforce' }, modes);
  expect(rows.map(({ rule }) => rule)).toEqual(['good', 'silent']);
});

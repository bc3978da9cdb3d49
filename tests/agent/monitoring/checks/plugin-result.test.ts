import { expect, test } from 'vitest';
import { parseOutput } from '@/agent/monitoring/checks/plugin-result';

test.each([
  ['ambiguous comma in a=1,234', 'a=1,234'],
  ['duplicate labels', 'in mails=5 out mails=9'],
  ['more than 100 labels', Array.from({ length: 101 }, (_, index) => `k${index}=1`).join(' ')],
])('the output reports %s', (cause, perfdata) => {
  expect(parseOutput(`OK | ${perfdata}`).text).toContain(`not stored: ${cause}`);
});

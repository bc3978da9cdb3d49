import { expect, test } from 'vitest';
import { printRules } from '@/agent/cli/format/rule-text';

test.each([
  [5, /f4: [^;]*; queued$/],
  [520, /f4: [^;]*; and 515 more; queued$/],
])('a rule with %i differences shows five, and then its reason', (length, ending) => {
  const lines: string[] = [];
  const out = { line: (text: string) => lines.push(text), paint: (_, text: string) => text };
  const differences = Array.from({ length }, (_, at) => ({
    what: `f${at}`,
    expected: 'a',
    found: 'b',
  }));
  const rules = [{ name: 'many', state: 'drifted', reason: 'queued', differences }];
  printRules([{ id: 'test.many', state: 'drifted', summary: 'x', rules }], out, false);
  expect(lines[1]).toMatch(ending);
});

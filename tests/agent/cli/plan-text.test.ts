import { expect, test } from 'vitest';
import { printPlan } from '@/agent/cli/format/plan-text';
import type { Output } from '@/agent/cli/output';
import type { PlannedRule } from '@/common/compliance/compliance';

test.each(['pending', 'unknown', 'error'] as const)(
  'a rule in state %s is not reported as unchanged',
  (state) => {
    const lines: unknown[] = [];
    const rule: Partial<PlannedRule> = {
      rules: 'web.proxy',
      name: 'file',
      state,
      reason: 'no members',
      planned: [],
    };
    const out: Partial<Output> = { line: (text) => void lines.push(text) };
    printPlan([rule as PlannedRule], out as Output);
    expect(lines).toEqual(['web.proxy: file: not evaluated: no members']);
  },
);

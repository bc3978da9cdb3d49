import { expect, test } from 'vitest';
import {
  previewState,
  ruleAlertsText,
} from '@/app/(dashboard)/checks/new/_components/check-preview';

test('a value is compared with the thresholds in the chosen direction', () => {
  const above = { direction: 'above', warning: 1, critical: 2 } as const;
  expect([1, 2, 3].map((value) => previewState(value, above))).toEqual([
    'ok',
    'warning',
    'critical',
  ]);
  const below = { direction: 'below', warning: null, critical: 0 } as const;
  expect([0, -1].map((value) => previewState(value, below))).toEqual(['ok', 'critical']);
});

test('a value is not OK without a valid threshold, or if it is not a number', () => {
  const empty = { direction: 'above', warning: null, critical: null } as const;
  expect(previewState(99, empty)).toBeUndefined();
  expect(previewState(99, { ...empty, warning: Number.NaN, critical: 100 })).toBeUndefined();
  expect(previewState(Number.NaN, { ...empty, warning: 1 })).toBe('unknown');
});

test('a query alert shows the series that are about to fire', () => {
  expect(ruleAlertsText([{ state: 'pending' }])).toBe('0 firing, 1 pending');
  expect(ruleAlertsText([{ state: 'firing' }])).toBe('1 firing');
});

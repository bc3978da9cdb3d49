import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Change } from '@/agent/compliance/planning/change';
import { postCommand } from '@/agent/compliance/planning/post-command';
import { ChangeBudget } from '@/agent/compliance/safeguards/change-budget';
import { QuietLog } from '@/tests/support/quiet-log';

const MINUTE_MS = 60_000;
const write = (path: string): Change => ({ is: 'rights', path, rights: {} });
const stop = postCommand(['systemctl', 'stop', 'ssh']);

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-budget-'));
});
afterEach(() => rmSync(directory, { recursive: true }));
const open = () => new ChangeBudget({ log: new QuietLog(), directory });

test('ten changes a minute, and the rest in the next one, also after a restart', () => {
  const budget = open();
  for (let at = 0; at < 10; at++) budget.record(write(`/${at}`), 0);
  for (const each of [budget, open()]) {
    expect(each.refusal(MINUTE_MS - 1)).toContain('limit of 10 changes');
    expect(each.refusal(MINUTE_MS)).toBeUndefined();
  }
});

test('a service is interrupted once in ten minutes, however often the agent starts', () => {
  open().record(stop, 0);
  expect(open().interruption(stop, 9 * MINUTE_MS)).toContain('the minimum interval is 10 minutes');
  expect(open().interruption(stop, 10 * MINUTE_MS - 1)).toContain('service ssh was interrupted');
  expect(open().interruption(stop, 10 * MINUTE_MS)).toBeUndefined();
});

test('a clock that was put back does not hold up changes', () => {
  const budget = open();
  for (let at = 0; at < 10; at++) budget.record(stop, 900 * MINUTE_MS);
  expect(budget.refusal(MINUTE_MS)).toBeUndefined();
  expect(budget.interruption(stop, MINUTE_MS)).toBeUndefined();
});

test('the rule that has waited longest gets the next change', () => {
  const budget = open();
  for (let at = 0; at < 10; at++) budget.record(write(`/${at}`), at * 5_000);
  expect(budget.refusal(50_000, 'patient')).toBeDefined();
  expect(budget.refusal(MINUTE_MS, 'busy')).toBeDefined();
  expect(budget.refusal(MINUTE_MS, 'patient')).toBeUndefined();
});

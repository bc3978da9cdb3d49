import { expect, test } from 'vitest';
import { cardRefresh } from '@/app/(dashboard)/_components/overview-refresh';
import { withoutRepeats } from '@/app/(dashboard)/_components/prepare-attention';
import { countAuditedRules, failingRules } from '@/app/(dashboard)/_components/prepare-audit';
import {
  NO_RULES,
  type RuleCounts,
  type RuleRow,
  type RulesHead,
} from '@/common/compliance/compliance-view';
import { serviceStatus } from '@/common/monitoring/service-status';

test.each([
  [{ passing: 3 }, 'ok', '3 of 3 healthy'],
  [{ passing: 2, failing: 1 }, 'warning', '2 of 3 healthy'],
  [{ passing: 2, silent: 1 }, 'warning', '2 of 3 healthy'],
  [{ failing: 1, silent: 1 }, 'critical', '0 of 2 healthy'],
  [{ passing: 1, needingSetUp: 1 }, 'unknown', 'Needs set-up'],
  [{ passing: 1, needingSetUp: 1, failing: 1 }, 'warning', '1 of 2 healthy'],
  [{ passing: 1, probeFailures: 1 }, 'critical', '0 of 1 healthy'],
  [{ unknown: 1 }, 'unknown', '0 of 1 healthy'],
  [{ silent: 1 }, 'stale', '0 of 1 healthy'],
])('a service with %j is %s', (counts, kind, word) => {
  const none = { passing: 0, failing: 0, unknown: 0, silent: 0 };
  expect(serviceStatus({ ...none, ...counts })).toEqual({ kind, word });
});

function row(rules: string, rule: string, counts: Partial<RuleCounts>): RuleRow {
  return { rules, rule, counts: { ...NO_RULES, ...counts } };
}

function file(id: string, isBaseline: boolean): RulesHead {
  return { id, pack: id, summary: '', mode: 'audit', isBaseline };
}

const results = {
  files: [file('linux', true), file('shop', false)],
  rows: [
    row('linux', 'umask', { drifted: 3 }),
    row('shop', 'config', { drifted: 1, compliant: 2 }),
    row('linux', 'root', { compliant: 3 }),
    row('linux', 'sshd', { 'not-eligible': 3 }),
    row('linux', 'packages', { pending: 3 }),
  ],
};

test("the user's own failing rules precede the baseline", () => {
  expect(failingRules(results)).toMatchObject([
    { rule: 'config', isBaseline: false },
    { rule: 'umask', isBaseline: true },
  ]);
});

test('rules that do not apply or have not run are not counted as audited', () => {
  expect(countAuditedRules(results)).toBe(3);
});

test('a large fleet polls once a minute instead of following every change', () => {
  expect(cardRefresh(1).isLive).toBe(true);
  expect(cardRefresh(2_000)).toEqual({ intervalMs: 60_000, isLive: false });
});

test('checks of one node with the same result are one row', () => {
  const denied = {
    nodeId: 'a',
    nodes: 1,
    state: 'unknown',
    handling: null,
    title: 'access denied',
  };
  const rows = withoutRepeats([
    { ...denied, check: 'redis.writes' },
    { ...denied, check: 'redis.clients' },
    { ...denied, check: 'redis.memory', nodeId: 'b' },
    { ...denied, check: 'redis.keys', state: 'critical' },
  ]);
  expect(rows.map(({ check }) => check)).toEqual([
    'redis.writes and 1 other check',
    'redis.memory',
    'redis.keys',
  ]);
});

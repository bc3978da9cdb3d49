import { expect, test } from 'vitest';
import type { RuleGroupStatus, RuleStatus } from '@/common/metrics/rules/rule-status';
import { rulesResponse } from '@/common/metrics/rules/rules-api';

const ruleOf = (name: string, severity: string): RuleStatus => ({
  ...{ type: 'alerting', name, query: 'up == 0', labels: { severity }, annotations: {} },
  ...{ forMs: 0, keepFiringForMs: 0, health: 'ok', lastError: '', durationMs: 0 },
  ...{ series: 0, alerts: [] },
});

const GROUP: RuleGroupStatus = {
  ...{ name: 'a', file: 'shop/rules/a.yaml', intervalMs: 60_000, limit: 0 },
  ...{ evaluatedMs: 0, durationMs: 0, rules: [ruleOf('Down', 'page'), ruleOf('Slow', 'ticket')] },
};

const respond = (query: string) => rulesResponse('rules', [GROUP], new URLSearchParams(query));

test.each([
  ['', ['Down', 'Slow']],
  ['match[]={severity="page"}', ['Down']],
  ['match[]={severity="page"}&match[]={severity=~"t.*"}', ['Down', 'Slow']],
])('"%s" lists the rules %j', (query, names) => {
  expect(respond(query)).toMatchObject({ groups: [{ rules: names.map((name) => ({ name })) }] });
});

test('an invalid selector is rejected', () => {
  expect(() => respond('match[]=sum(up)')).toThrow('match[]: Expected a selector');
});

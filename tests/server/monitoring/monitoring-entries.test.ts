import { expect, test } from 'vitest';
import type { Report } from '@/common/protocol/report';
import { monitoringEntries } from '@/server/monitoring/monitoring-entries';
import { EMPTY_REPORT } from '../../support/empty-report';
import { changeOf } from './reported';

const texts = (told: Partial<Report>) =>
  monitoringEntries({ ...EMPTY_REPORT, ...told }).map(({ text }) => text);

test('the timeline records only the start and end of a problem', () => {
  const moment = { check: 'a.b', atMs: 1, output: '' };
  const checkEvents = [
    changeOf('linux.memory', 'pending', 'ok', 'fine'),
    changeOf('linux.memory', 'ok', 'warning', '91 % used\nand more'),
    changeOf('linux.memory', 'warning', 'critical', '97 % used'),
    { ...moment, kind: 'flapping-started', changePercent: 40 } as const,
    changeOf('linux.memory', 'critical', 'ok'),
    changeOf('linux.disk', 'ok', 'stale', 'x'.repeat(4_096)),
    changeOf('redis.up', 'critical', 'pending', 'no longer checked: not in the group redis'),
    changeOf('redis.memory', 'ok', 'pending', 'no longer checked: not in the group redis'),
  ];
  expect(texts({ checkEvents })).toEqual([
    'check linux.memory has a warning: 91 % used',
    'check linux.memory is ok',
    `check linux.disk is stale: ${'x'.repeat(299)}…`,
    'check redis.up is no longer checked: not in the group redis',
  ]);
});

test('the timeline records group joins and leaves with their reason', () => {
  const change = { atMs: 1, change: 'added', group: 'redis', source: 'detected' } as const;
  const groupChanges = [
    { ...change, detector: 'redis.redis' },
    { ...change, change: 'removed', detector: 'redis.redis' },
    { ...change, group: 'prod', source: 'given', detector: '' },
  ] as const;
  expect(texts({ groupChanges: [...groupChanges] })).toEqual([
    'joined the group redis: detected by redis.redis',
    'left the group redis: no longer detected by redis.redis',
    'joined the group prod: assigned by a user',
  ]);
});

test('the timeline distinguishes generators from rules', () => {
  const wrong = { rule: 'x', atMs: 1, from: 'compliant', to: 'drifted', text: '' } as const;
  const ruleEvents = ['haproxy.haproxy', 'linux.passwd'].map((rules) => {
    return { ...wrong, rules, changes: [] };
  });
  const told = monitoringEntries({ ...EMPTY_REPORT, ruleEvents }, new Set(['haproxy.haproxy']));
  expect(told.map(({ kind, text }) => [kind, text])).toEqual([
    ['generator-state', 'generator haproxy.haproxy is failing'],
    ['rule-state', 'rule linux.passwd x is failing'],
  ]);
});

test('the timeline gives the reason why a rule cannot be evaluated', () => {
  const event = { rule: 'x', atMs: 1, from: 'pending', to: 'error', text: 'no access' } as const;
  expect(texts({ ruleEvents: [{ ...event, rules: 'linux.passwd', changes: [] }] })).toEqual([
    'rule linux.passwd x has an error: no access',
  ]);
});

test('host changes by a rule or generator are recorded separately from its status', () => {
  const fixed = { rule: 'x', atMs: 1, from: 'drifted', to: 'fixed', text: '' } as const;
  const ruleEvents = ['haproxy.haproxy', 'linux.passwd'].map((rules) => {
    return { ...fixed, rules, changes: ['one'] };
  });
  const told = monitoringEntries({ ...EMPTY_REPORT, ruleEvents }, new Set(['haproxy.haproxy']));
  expect(told.map(({ kind }) => kind)).toEqual(['generator-wrote', 'rule-fixed']);
});

import { expect, test } from 'vitest';
import { changesOnlyThresholds, editedChecks } from '@/server/packs/rollouts/edited-checks';

const SOURCES = [
  ['shop/checks/load.yaml', 'critical_if: "{{parameters.limit}} < 1"'],
  ['shop/compliance/app.yaml', 'content: "{{parameters.limit_mb}} {{parameters.release}}"'],
] as const;
const PARAMETERS = 'shop/parameters.yaml';
const OVERRIDES = 'shop/parameter-overrides.yaml';

test.each([
  [PARAMETERS, 'release: 1', 'release: 1\nlimit: 2', ['shop.load']],
  [PARAMETERS, 'limit: 1', '', ['shop.load']],
  [PARAMETERS, '', 'check_overrides: [disk enabled=false]', ['shop.disk']],
  [PARAMETERS, '', 'collector_port: 1', ['shop.*']],
  [OVERRIDES, '', 'groups: { web: { limit: 3 } }', ['shop.load']],
  [PARAMETERS, 'release: 1', 'release: 2', 'waits'],
  [PARAMETERS, 'release: 1', 'limit: 2', 'waits'],
  [OVERRIDES, 'nodes: { a: { release: 1 } }', 'nodes: { b: { release: 1 } }', 'waits'],
  [PARAMETERS, '', 'limit: [', 'waits'],
  ['shop/roles/app.yaml', '', 'port: 1', 'waits'],
])('an edit of %s from %j to %j during a rollout: %j', (path, before, after, expected) => {
  const file = { path, before, after };
  const result = changesOnlyThresholds(file, SOURCES) ? editedChecks(file, SOURCES) : 'waits';
  expect(result).toEqual(expected);
});

test.each([
  '{{ parameters["limit"] }}',
  '{% for name, value in parameters.items() %}',
  '{{ parameters | tojson }}',
  '{{ {"a": 1} and parameters }}',
])('a template with %s may read any parameter', (text) => {
  const file = { path: PARAMETERS, before: '', after: 'limit: 1' };
  expect(changesOnlyThresholds(file, [['shop/generators/templates/a.tpl', text]])).toBe(false);
});

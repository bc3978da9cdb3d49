import { expect, test } from 'vitest';
import { newerSyntax } from '@/server/packs/status/newer-syntax';

const RULES = 'compliance/a.yaml';
const rule = (text: string) => `summary: A\nrules:\n  - { ${text} }\n`;

test.each([
  [RULES, rule('user: { name: a, locked: true, groups: [b] }'), 'user.locked, user.groups'],
  [RULES, rule('user: { name: a }, environments: [parameters: { present: no }]'), 'user.present'],
  [RULES, rule('cron-job: { name: a, once_per_zone: true }'), 'cron-job.once_per_zone'],
  [RULES, `after: b\n${rule('motd: { text: a }, for_each: "[1]"')}`, 'after, for_each'],
  ['parameters.yaml', 'a: { type: mapping, default: {}, help: A. }', 'type: mapping'],
  [RULES, rule('later-type: {}'), 'later-type'],
  [RULES, rule('motd: { text: "{{parameters.key}}" }'), 'the secret key'],
  [
    RULES,
    'compliance: { rule: { type: system-user, parameters: { locked: true } } }',
    'system-user.locked',
  ],
  ['generators/a.yaml', '{ path: /a, after: b, for_each: c }', 'after, for_each'],
  [RULES, rule('motd: { text: a }, independent: true'), 'independent'],
  ['generators/a.yaml', '{ path: /a, keep_on_failure: true }', 'keep_on_failure'],
  ['generators/templates/a.tpl', "{{ parameters['key'] }}", 'the secret key'],
  [RULES, rule('name: a, cron-job: { name: a, present: false }'), ''],
  [RULES, `# parameters.key\n${rule('motd: { text: "{{parameters.key_file}}" }')}`, ''],
  [RULES, 'compliance: { owner: a, rule: { packages: { name: a } } }', ''],
  [RULES, 'enabled: false', ''],
  [RULES, '{', ''],
  ['generators/a.yaml', '{ path: /a, check: b, enabled: true }', ''],
  ['checks/a.yaml', 'for_each: a', ''],
  ['roles/a.yaml', '{ summary: A, port: 80 }', 'port'],
  ['generators/templates/a.tpl', "{{ service_members('a') }}", 'service_members'],
  ['checks/a.yaml', '{ traits: {}, explained_by: [] }', 'traits, explained_by'],
  ['pack.yaml', '{ name: site, service: { check: a } }', 'service'],
  ['parameters.yaml', 'a: { type: string, default: "", secret: true, help: A. }\nb: 1', ''],
])('%s with %j needs a newer agent for %j', (file, text, expected) => {
  expect(newerSyntax({ path: `site/${file}`, text }, ['key']).join(', ')).toBe(expected);
});

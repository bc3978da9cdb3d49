import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createDeploymentValidator } from '@/agent/runtime/validate-deployment';
import { NO_HOST_DEFINITIONS } from '@/common/packs/pack-validation';

const validate = createDeploymentValidator(join(process.cwd(), 'packs'));
const MEMBERS = "{% for member in service_members('db') %}{{ member.address }}{% endfor %}";

function validateGenerator(keys: string, template = MEMBERS) {
  const global = Object.entries({
    'shop/pack.yaml': 'name: shop\nversion: 1.0.0\nsummary: Shop.\n',
    'shop/generators/db.yaml': `summary: DB\npath: /etc/db\ntemplate: db.tpl\n${keys}`,
    'shop/generators/templates/db.tpl': template,
  }).map(([path, text]) => ({ path, text }));
  return validate({ global, hosts: NO_HOST_DEFINITIONS, codeFiles: [] });
}

test.each([
  ['/opt/shop/restart', MEMBERS],
  ['docker compose up -d', "{{ ok_nodes('db') | length }}"],
  ['systemctl reload-or-restart shop', "{{ enrolled_members('db') | length }}"],
])('a deployment warns that %s would run without a drain', async (command, template) => {
  expect(await validateGenerator(`command: ${command}`, template)).toEqual({
    faults: [],
    warnings: [expect.stringMatching(/^shop\/generators\/db\.yaml:4:.*restarts: \[NAME\]/)],
  });
});

test.each([
  ['command: /opt/shop/restart\nrestarts: shop', MEMBERS],
  ['command: /opt/shop/reload\nrestarts: []', MEMBERS],
  ['command: /opt/shop/restart\nmode: audit', MEMBERS],
  ['command: /opt/shop/restart', "{{ kv_get('db', '') }}"],
  ['command: systemctl restart shop', MEMBERS],
  ['command: systemctl reload shop', MEMBERS],
])('%j needs no warning', async (keys, template) => {
  expect(await validateGenerator(keys, template)).toEqual({ faults: [], warnings: [] });
});

test.each([
  ['restarts: shop', 'add a command'],
  ['command: /a\nrestarts: true', 'restarts: expected a list'],
  ['command: /a\nrestarts:', 'restarts'],
  ['command: /a\nrestarts: shop, worker', 'expected the name of a service'],
  ['command: /a\nrestarts: ["{{item.name}}"]', 'expected the name of a service'],
])('%j is rejected', async (keys, error) => {
  expect((await validateGenerator(keys)).faults).toEqual([expect.stringContaining(error)]);
});

test.each([
  'restarts: 3',
  'restarts: shop',
  'restarts: see the wiki',
  'restarts:',
  'independent: sometimes',
  'keep_on_failure: [a]',
  'keep_on_disconnect: 7',
])("%j in the original's format is ignored with a warning", async (line) => {
  const global = Object.entries({
    'shop/package.yml': 'name: shop\nversion: 1.0.0\n',
    'shop/generators/db.yml': `generator:\n  path: /etc/db\n  template: db.tpl\n  ${line}\n`,
    'shop/generators/templates/db.tpl': 'text',
  }).map(([path, text]) => ({ path, text }));
  expect(await validate({ global, hosts: NO_HOST_DEFINITIONS, codeFiles: [] })).toEqual({
    faults: [],
    warnings: [expect.stringContaining(`(ignoring ${line.split(':')[0]})`)],
  });
});

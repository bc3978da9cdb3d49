import { expect, test } from 'vitest';
import { nameGroups, nameHosts } from '@/server/cli/ansible/inventory-names';

test.each([
  ...['{{ 7 * 7 }}', '-v', '../a', 'a,b', 'a:22', 'web[1:3]', 'a\n', '', '__ansible_unsafe'],
  ...['all', 'ungrouped', 'localhost', '127.0.0.1', 'group_web', 'node_b'],
])('the name %j does not become a host name', (name) => {
  const nodes = [
    { id: 'a', name, hostname: name },
    { id: 'b', name, hostname: 'db-1.example' },
  ];
  expect([...nameHosts(nodes, ['group_web']).keys()]).toEqual(['node_a', 'db-1.example']);
});

test('groups are never merged, and none gets an ambiguous name', () => {
  const similar = ['a-b', 'a.b', 'a_b', 'a__b'];
  const names = [...nameGroups([...similar, ...nameGroups(similar).values()]).values()];
  expect(new Set(names).size).toBe(8);
  expect(names).not.toContain('a_b');
});

import { expect, test } from 'vitest';
import { nameGroups, nameHosts } from '@/server/cli/ansible/inventory-names';
import { readPages } from '@/server/cli/ansible/read-fleet';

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

/** Reads pages of two letters from a list that changes with each request. */
function readChanging(lists: readonly string[]): Promise<string[]> {
  let request = 0;
  const readPage = async (page: number) => {
    const list = [...lists[request++ % lists.length]];
    return { rows: list.slice(page * 2, page * 2 + 2), total: list.length };
  };
  return readPages('The nodes', readPage, (row) => row);
}

test.each(['bcd', 'xabcd', 'dabc', 'bcda', 'ab'])(
  'no row is skipped when abcd becomes %s',
  async (next) => {
    expect(await readChanging(['abcd', next, next, next, next])).toEqual([...next]);
  },
);

test('a list that keeps changing is an error', async () => {
  await expect(readChanging(['abcd', 'dabc'])).rejects.toThrow('The nodes kept changing');
});

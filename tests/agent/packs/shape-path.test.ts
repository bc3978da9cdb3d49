import { expect, test } from 'vitest';
import { shapeProblem } from '@/agent/packs/shape-path';
import memory from '@/packs/system/collectors/memory';

const problemOf = (key: string) => shapeProblem(memory.shape, [key], 'collector.memory');

test.each(['phys_usd', 'physused', 'pyhs_used', 'phys_available', 'swap_usd', 'swp_used'])(
  'the memory collector has no value %s',
  (key) => expect(problemOf(key)).toContain(`has no field ${key}`),
);

test.each([
  ...['phys_used', 'swaptotal', 'swapfree', 'swapcached', 'zswapped', 'percpu', 'pagetables'],
  ...['committed_as', 'nfs_unstable', 'hugepages_free', 'a_later_kernel_field'],
])('the memory collector may have the value %s', (key) => expect(problemOf(key)).toBeUndefined());

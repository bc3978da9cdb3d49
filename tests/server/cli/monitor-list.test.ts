import { expect, test } from 'vitest';
import { MONITOR_COMMANDS } from '@/server/cli/commands/monitors';

const status = (state, more = {}) => ({ state, isFlapping: false, failingSinceMs: null, ...more });

test.each([
  ['ok', { status: status('ok') }],
  ['pending', { status: null }],
  ['retrying', { status: status('ok', { failingSinceMs: 1 }) }],
  ['retrying', { status: status('warning', { failingSinceMs: 1 }) }],
  ['critical', { status: status('critical', { failingSinceMs: 1 }) }],
  ['critical (in maintenance)', { status: status('critical'), handling: 'maintenance' }],
  ['flapping', { status: status('ok', { isFlapping: true }) }],
  ['unreachable', { status: status('critical'), unreachableBehind: 'router' }],
  ['ok', { status: status('ok'), unreachableBehind: 'router' }],
])('monitors list shows %s for %j, as the dashboard does', async (expected, row) => {
  const query = async () => [{ name: 'shop', definition: null, ...row }];
  let shown: string[][] = [];
  await MONITOR_COMMANDS.find(({ path }) => path === 'monitors list').run({
    options: {},
    client: () => ({ api: { monitors: { list: { query } } } }),
    out: { table: (_, rows) => (shown = rows) },
  } as never);
  expect(shown).toEqual([['shop', expected, '', '']]);
});

import { expect, test } from 'vitest';
import { claimName } from '@/agent/cluster/raft/job-claims';
import { LeaseExpiry } from '@/agent/cluster/raft/lease-expiry';
import { LockTable } from '@/agent/cluster/raft/lock-table';
import { DAY_MS } from '@/common/base/duration';

test('the last three claims of each job outlast their leases by a month', () => {
  const locks = new LockTable([]);
  let [index, nowMs] = [0, 0];
  const propose = (command) => locks.apply(command, ++index);
  const expiry = new LeaseExpiry({ role: 'leader', locks, propose }, { nowMs: () => nowMs });
  const names = [
    'plain',
    ...[...'1234'].map((period) => claimName('a', period)),
    claimName('b', '1'),
  ];
  for (const name of names) propose({ op: 'acquire', name, holder: 'x', limit: 1, ttlMs: 60_000 });
  const namesAfter = (days: number) => {
    nowMs = days * DAY_MS;
    expiry.tick();
    return locks.leases.map(({ name }) => name);
  };
  expect([0, 31, 33].map(namesAfter)).toEqual([names, names.slice(2), []]);
});

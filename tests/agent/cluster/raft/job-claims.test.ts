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

test('the age of a lock continues through renewals, and only the leader knows it', () => {
  const locks = new LockTable([]);
  let [index, nowMs] = [0, 0];
  const node = { role: 'leader', locks, propose: (command) => locks.apply(command, ++index) };
  const expiry = new LeaseExpiry(node, { nowMs: () => nowMs });
  const ages = [0, 40_000, 80_000].map((atMs) => {
    nowMs = atMs;
    node.propose({ op: 'acquire', name: 'a', holder: 'x', limit: 1, ttlMs: 60_000 });
    expiry.tick();
    return expiry.heldForMs(locks.leases[0].token);
  });
  expect(ages).toEqual([0, 40_000, 80_000]);
  node.role = 'follower';
  expiry.tick();
  expect(expiry.heldForMs(locks.leases[0].token)).toBeUndefined();
});

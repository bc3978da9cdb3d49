import { expect, test } from 'vitest';
import { groupClients } from '@/app/(dashboard)/cluster/services/[role]/_components/client-groups';

/** @param runs the services of each client */
function summarise(runs: readonly string[][], groupsMax: number): unknown[] {
  const clients = runs.map((services, at) => ({
    nodeId: `${at}`,
    name: `${at}`,
    lastUsedMs: at,
    services,
  }));
  return groupClients(clients, groupsMax).map(({ services, clients: own, lastUsedMs }) => [
    services,
    own.length,
    lastUsedMs,
  ]);
}

const RUNS = [['api'], ['shop', 'web'], ['shop', 'web'], []];

test('clients that run the same services form a group, the largest first', () => {
  expect(summarise(RUNS, 3)).toEqual([
    [['shop', 'web'], 2, 2],
    [['api'], 1, 0],
    [[], 1, 3],
  ]);
});

test('beyond the limit, the last group holds every remaining client', () => {
  expect(summarise(RUNS, 2)).toEqual([
    [['shop', 'web'], 2, 2],
    [null, 2, 3],
  ]);
});

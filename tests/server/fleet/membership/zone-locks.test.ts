import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { NO_CLUSTER } from '@/agent/cluster/raft/describe-raft';
import { claimName, runLeaseName } from '@/agent/cluster/raft/job-claims';
import { successRecord } from '@/agent/cluster/raft/run-records';
import { AppError } from '@/common/base/errors';
import type { Json } from '@/common/base/json';
import type { RaftStatus } from '@/common/fleet/raft-status';
import type { ZoneLocks } from '@/common/fleet/zone-locks';
import { listLeases } from '@/server/fleet/membership/lock-listing';
import { createMembershipStore } from '@/server/fleet/membership/membership-store';
import { zoneLockReader } from '@/server/fleet/membership/zone-lock-reader';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { addMembers, idOf, membershipOf, tells } from './reported-cluster';

const clock = new FakeClock(Date.now());
const OFF = { modules: [], raft: null };
let database: TestDatabase;
let responses: Map<string, object>;
let queried: string[];
let locksOf: (zone: string) => Promise<ZoneLocks>;

beforeAll(async () => {
  database = await openTestDatabase();
});
afterAll(() => database.close());
beforeEach(async () => {
  await database.reset();
  await addMembers(database, { 'web-1': 0, 'web-2': 0, db: 40_000 }, clock.wallMs());
  responses = new Map();
  queried = [];
  async function ask(nodeId: string): Promise<Json> {
    queried.push(nodeId);
    const response = responses.get(nodeId) ?? OFF;
    if (response instanceof AppError) throw response;
    return response as Json;
  }
  locksOf = zoneLockReader({ clock, ask }, createMembershipStore(database));
});

function withLeader(...leases: [name: string, owner: string][]): { modules: []; raft: RaftStatus } {
  const locks = leases.map(([name, owner], token) => ({ name, owner, token, limit: 2 }));
  const leader = { id: idOf('web-1'), name: 'web-1' };
  return { modules: [], raft: { ...NO_CLUSTER, cluster: 'c', leader, locks } };
}

test('the records of command rules are listed neither as locks nor as jobs without a result', () => {
  const { name, owner } = successRecord(['key']);
  expect(listLeases([{ name, owner, token: 1, limit: 1 }], [])).toEqual({ locks: [], jobs: [] });
});

test('a holder is linked only to the one node of the zone with its host name', async () => {
  await addMembers(database, { clone: 0, remote: 0 }, clock.wallMs());
  await database.prisma.node.update({ where: { id: idOf('clone') }, data: { hostname: 'db' } });
  await database.prisma.node.update({ where: { id: idOf('web-1') }, data: { name: 'Shop' } });
  await tells(database, 'remote', membershipOf());
  const owners = ['web-1 pid 7', 'db pid 8', 'remote pid 9', 'deploy script'];
  responses.set(idOf('web-2'), withLeader(...owners.map((one): [string, string] => ['a', one])));
  const { raft, locks } = await locksOf('default');
  expect(raft).toBe('available');
  expect(locks.map(({ owner, nodeId }) => [owner, nodeId])).toEqual([
    ['web-1 pid 7', idOf('web-1')],
    ['db pid 8', null],
    ['remote pid 9', null],
    ['deploy script', null],
  ]);
  expect(queried).not.toContain(idOf('remote'));
});

test('the leases of a zone job are listed as its runs, newest first', async () => {
  const claim = (day: number): string => claimName('cron/report', `2027-01-0${day}T02:30`);
  const names = [
    ...[claim(1), runLeaseName(claim(1), 'running'), runLeaseName(claim(1), 'finished')],
    ...[claim(2), claim(3), runLeaseName(claim(3), 'running'), 'migration'],
  ];
  responses.set(
    idOf('web-1'),
    withLeader(...names.map((name): [string, string] => [name, 'db pid 1'])),
  );
  const { locks, jobs } = await locksOf('default');
  expect(locks.map(({ name }) => name)).toEqual(['migration']);
  const run = { job: 'cron/report', owner: 'db pid 1', nodeId: idOf('db') };
  expect(jobs).toEqual([
    { ...run, period: '2027-01-03T02:30', state: 'running' },
    { ...run, period: '2027-01-02T02:30', state: 'no-result' },
    { ...run, period: '2027-01-01T02:30', state: 'finished' },
  ]);
});

test('Raft is found in a large zone, and its node is queried alone until it fails', async () => {
  const many = Array.from({ length: 60 }, (_, at) => [`app-${at}`, 0]);
  await addMembers(database, Object.fromEntries(many), clock.wallMs());
  responses.set(idOf('web-2'), withLeader(['a', 'x']));
  expect((await locksOf('default')).locks).toHaveLength(1);
  queried = [];
  await locksOf('default');
  expect(queried).toEqual([idOf('web-2')]);
  responses.set(idOf('web-2'), new AppError('UNREACHABLE', 'web-2 is not connected.'));
  responses.set(idOf('web-1'), withLeader(['a', 'x'], ['b', 'x']));
  expect((await locksOf('default')).locks).toHaveLength(2);
});

const DAMAGED = { name: 'raft', state: 'error', detail: 'The log is damaged.', counters: {} };

test.each([
  [OFF, { raft: 'off', offCount: 2, nodeCount: 3 }],
  [new AppError('UNREACHABLE', 'No response.'), { raft: 'off', offCount: 1, nodeCount: 3 }],
  [{ modules: [], raft: NO_CLUSTER }, { raft: 'no-cluster' }],
  [{ modules: [], raft: { ...withLeader(['a', 'x']).raft, leader: null } }, { raft: 'no-leader' }],
  [
    { modules: [DAMAGED], raft: null },
    { raft: 'error', problem: 'web-2: The log is damaged.' },
  ],
])('without a leader, the reason replaces the locks (%#)', async (response, expected) => {
  responses.set(idOf('web-2'), response);
  expect(await locksOf('default')).toMatchObject({ ...expected, locks: [], jobs: [] });
});

test('a zone that does not respond is unknown, not off', async () => {
  responses.set(idOf('web-1'), new AppError('UNREACHABLE', 'web-1 is not connected.'));
  responses.set(idOf('web-2'), { unexpected: true });
  expect(await locksOf('default')).toMatchObject({
    raft: 'unknown',
    problem: 'web-1 is not connected.',
  });
  expect(await locksOf('lan')).toMatchObject({
    raft: 'unknown',
    problem: 'No node of zone lan is reporting.',
  });
});

// @module-tag linux
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { beforeEach, expect, test, vi } from 'vitest';
import { recordRun } from '@/agent/cli/record-run';
import { claimName, keptClaims } from '@/agent/cluster/raft/job-claims';
import { LockTable } from '@/agent/cluster/raft/lock-table';
import { zoneJobCommand, zoneJobFinding } from '@/agent/compliance/inspection/zone-job';
import { user } from '@/agent/compliance/rule-types/user';
import { idOf } from '../reporting/small-cluster';
import { SmallMachine } from './small-machine';

const STATUS = {
  ...{ state: 'client', cluster: 'a', term: 1, commitIndex: 1, voters: [], warnings: [] },
  ...{ failureTolerance: 1, leaderForMs: 1, recentElections: 0, diskSyncMs: 1 },
  leader: { id: idOf('a'), name: 'a' },
};
const respond = vi.fn();
let machine: SmallMachine;
beforeEach(async () => {
  machine = new SmallMachine();
  machine.put('/usr/local/bin/opsbro', '');
  vi.stubEnv('OPSBRO_DATA', machine.root);
  respond.mockReset();
  const server = createServer((_, response) => response.end(JSON.stringify(respond())));
  await once(server.listen(machine.at('opsbro.sock')), 'listening');
  return () => {
    server.close();
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
    machine.remove();
  };
});

const found = async () =>
  (await zoneJobFinding('job', machine.view)).differences.map((each) => each.found);
const commandOf = (name: string) =>
  zoneJobCommand({ name: 'job', schedule: '@daily', user: name, command: 'true' });

test.each([
  [0, []],
  [1, []],
  [143, ['no result']],
])('a run with exit code %i reports %j', async (code, expected) => {
  const table = new LockTable([]);
  const lock = async (request) => table.apply(request, 1);
  const claim = {
    op: 'acquire',
    name: claimName('cron/job', '1'),
    holder: 'a',
    owner: 'a',
    limit: 1,
  };
  await lock(claim);
  const expireLeases = () =>
    respond.mockReturnValue({ ...STATUS, locks: [...keptClaims(table.leases)] });
  respond.mockImplementation(() => ({ ...STATUS, locks: table.leases }));
  await recordRun(
    async () => ({ modules: { lock } }),
    claim,
    0,
    async () => {
      expect(await found()).toEqual([]);
      expireLeases();
      expect(await found()).toEqual(['no result']);
      return code;
    },
  );
  expireLeases();
  expect(await found()).toEqual(expected);
});

test('an inspection waits for an election, but not for Raft that is off', async () => {
  vi.spyOn(process, 'uptime').mockReturnValue(60);
  respond
    .mockReturnValue({ ...STATUS, locks: [] })
    .mockReturnValueOnce({ ...STATUS, locks: [], leader: null });
  expect(await found()).toEqual([]);
  respond.mockReturnValueOnce({});
  expect(await found()).toEqual(['not running']);
});

test.each([
  ['', 0],
  ['99999', 0],
  ['1', 1],
])('with account expiry %j, the line exits with %i', (expiry, code) => {
  machine.put('/etc/shadow', `other:!:1:::::1:\nnobody:!:1:::::${expiry}:\n`);
  const line = commandOf('nobody')
    .replace('/etc/shadow', machine.at('/etc/shadow'))
    .replace('/usr/local/bin/opsbro', 'true');
  expect(spawnSync('sh', ['-c', line]).status).toBe(code);
});

test("removing a user removes only that user's zone jobs", async () => {
  for (const name of ['ada', 'adam'])
    machine.put(`/etc/cron.d/${name}`, `@daily root ${commandOf(name)}\n`);
  const { changes } = await machine.inspect(user, { name: 'ada', present: false });
  expect(changes).toMatchObject([{ path: '/etc/cron.d/ada', content: '' }]);
});

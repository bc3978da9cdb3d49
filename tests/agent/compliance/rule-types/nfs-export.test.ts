// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { nfsExport } from '@/agent/compliance/rule-types/nfs-export';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

const wanted = { directory: '/srv', clients: ['10.0.0.0/8(ro)', 'db(rw)'] };

test('an export is written and the server reloaded', async () => {
  machine.put('/etc/exports', '/home *(ro)\n');
  const { differences, changes } = await machine.inspect(nfsExport, wanted);
  expect(differences[0]).toEqual({ what: '/srv', expected: 'exported', found: 'not exported' });
  expect(changes).toMatchObject([
    { content: '/home *(ro)\n/srv 10.0.0.0/8(ro) db(rw)\n' },
    { words: ['exportfs', '-r', '-a'] },
  ]);
  machine.put('/var/lib/nfs/etab', '/srv\t10.0.0.0/8(ro,wdelay)\n/srv\tdb.example.org(rw)\n');
  machine.put('/etc/exports', '/srv 10.0.0.0/8(ro) db(rw)');
  machine.put('/proc/fs/nfsd/threads', '8\n');
  expect((await machine.inspect(nfsExport, wanted)).differences).toEqual([]);
});

test('a host without exports needs no NFS server', async () => {
  machine.put('/etc/exports', '');
  const { changes } = await machine.inspect(nfsExport, { directory: '/srv', present: false });
  expect(changes).toEqual([]);
});

test.each(['', '/srv\tdb(rw)\n/srv\t192.0.2.9(rw)\n', '/srv\tdb.example.org(rw,no_root_squash)\n'])(
  'the active hosts %j differ from the rule',
  async (hosts) => {
    machine.put('/etc/exports', '/srv 10.0.0.0/8(ro) db(rw)\n');
    machine.put('/var/lib/nfs/etab', `/srv\t10.0.0.0/8(ro)\n${hosts}`);
    const { changes } = await machine.inspect(nfsExport, wanted);
    expect(changes).toMatchObject([{ words: ['exportfs', '-r', '-a'] }]);
  },
);

test.each([
  ['/proc/version', '', ['stopped']],
  ['/proc/fs/nfsd/threads', '0\n', ['stopped']],
  ['/proc/1/net/rpc/nfsd', 'io 0 0\nth 0 0 0.000\n', ['stopped']],
  ['/proc/1/net/rpc/nfsd', 'io 0 0\nth 16 0 0.000\n', []],
])('an active export with %s as %j reports %j', async (path, text, expected) => {
  for (const file of ['/etc/exports', '/var/lib/nfs/etab']) machine.put(file, '/srv *(ro)\n');
  machine.put(path, text);
  const finding = await machine.inspect(nfsExport, { directory: '/srv', clients: ['*(ro)'] });
  expect([finding.differences.map(({ found }) => found), finding.changes]).toEqual([expected, []]);
});

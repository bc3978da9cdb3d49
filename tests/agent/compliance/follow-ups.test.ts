// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ComplianceRig, rulePack } from './compliance-rig';

let rig: ComplianceRig;
afterEach(() => rig.stop());

const exported = (clients: string, mode = 'enforce') => ({
  nfs: `{summary: x, mode: ${mode}, rules: [nfs-export: {directory: /srv, clients: [${clients}]}]}`,
});

/** The file is written and its follow-up command fails once. `exec` is empty. */
beforeEach(async () => {
  rig = new ComplianceRig('enforce: [nfs-export]\nfiles: [/etc/exports]\n');
  const { machine } = rig;
  machine.put('/etc/exports', '/srv all\n');
  machine.put('/var/lib/nfs/etab', '/srv all\n');
  machine.put('/proc/fs/nfsd/threads', '8\n');
  machine.put('/usr/local/sbin/exportfs', '#!/bin/sh\nexit 1\n', 0o755);
  rig.load(exported('db'));
  await rig.run('nfs');
  machine.put('/usr/local/sbin/exportfs', `#!/bin/sh\necho "$*" >> ${machine.at('/ran')}\n`, 0o755);
});

test('a failed follow-up command is completed once after a restart', async () => {
  expect(rig.machine.text('/etc/exports')).toBe('/srv db\n');
  await rig.open.compliance.stop();
  const { compliance, generators } = rig.start();
  compliance.load([rulePack(exported('db'))]);
  expect((await compliance.run('nfs')).rules).toMatchObject([{ state: 'fixed' }]);
  expect((await compliance.run('nfs')).rules).toMatchObject([{ state: 'compliant' }]);
  expect(rig.machine.text('/ran')).toBe('-r -a\n');
  await compliance.stop();
  await generators.stop();
});

test('a pending follow-up appears as drift in audits and plans', async () => {
  rig.load(exported('db', 'audit'));
  expect(await rig.run('nfs')).toMatchObject([
    { state: 'drifted', differences: [{ what: 'exportfs -r -a' }] },
  ]);
  expect(await rig.open.compliance.plan('nfs')).toMatchObject([
    { planned: [{ text: 'run exportfs -r -a' }] },
  ]);
  expect(rig.machine.text('/ran')).toBeUndefined();
});

test('a pending follow-up is skipped if its rule has changed', async () => {
  rig.machine.put('/etc/exports', '/srv web\n');
  rig.load(exported('web'));
  expect(await rig.run('nfs')).toMatchObject([{ state: 'compliant' }]);
});

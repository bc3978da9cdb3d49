// @module-tag linux
import { afterEach, beforeEach, expect, test } from 'vitest';
import { kernelModule } from '@/agent/compliance/rule-types/kernel-module';
import { SmallMachine } from '../small-machine';

let machine: SmallMachine;
beforeEach(() => {
  machine = new SmallMachine();
});
afterEach(() => machine.remove());

beforeEach(() => {
  for (const folder of ['modules-load.d', 'modprobe.d']) machine.put(`/etc/${folder}/x.conf`, '');
});

test('a module is loaded now and at boot', async () => {
  const { changes } = await machine.inspect(kernelModule, { module: 'br-netfilter' });
  expect(changes).toMatchObject([
    { path: '/etc/modules-load.d/opsbro-br_netfilter.conf', content: 'br-netfilter\n' },
    { words: ['modprobe', '--', 'br-netfilter'] },
  ]);
  machine.put('/sys/module/br_netfilter/refcnt', '0');
  expect((await machine.mend(kernelModule, { module: 'br-netfilter' })).differences).toEqual([]);
});

test('a forbidden module is blocked from loading', async () => {
  const wanted = { module: 'cramfs', loaded: false };
  expect((await machine.mend(kernelModule, wanted)).differences).toEqual([]);
  expect(machine.text('/etc/modprobe.d/opsbro-cramfs.conf')).toBe(
    'blacklist cramfs\ninstall cramfs /bin/false\n',
  );
  machine.put('/sys/module/cramfs/refcnt', '0');
  const { changes } = await machine.inspect(kernelModule, wanted);
  expect(changes).toMatchObject([{ words: ['modprobe', '--remove', '--', 'cramfs'] }]);
});

test('conflicting configuration is removed first', async () => {
  await machine.mend(kernelModule, { module: 'cramfs', loaded: false });
  expect((await machine.inspect(kernelModule, { module: 'cramfs' })).changes).toMatchObject([
    { is: 'remove', path: '/etc/modprobe.d/opsbro-cramfs.conf' },
    { is: 'file' },
    { is: 'command' },
  ]);
  machine.put('/etc/modules-load.d/opsbro-cramfs.conf', 'cramfs\n');
  await machine.mend(kernelModule, { module: 'cramfs', loaded: false });
  expect(machine.names('/etc/modules-load.d')).toEqual(['x.conf']);
});

const INSMOD = 'insmod /lib/modules/6.12/kernel/fs/cramfs/cramfs.ko.xz \n';

/** As kmod 30 answers --show-depends and --showconfig. */
test.each([
  [false, 'builtin cramfs\n', '', 'built into the kernel'],
  [
    false,
    INSMOD,
    'install cramfs /opt/load\ninstall cramfs /bin/false\n',
    'installed by /opt/load',
  ],
  [false, INSMOD, 'install cramfs /bin/true\ninstall cramfs /bin/false\n', undefined],
  [false, INSMOD.replace('cramfs.ko', 'real-name.ko'), '', 'an alias of real_name'],
  [true, INSMOD, 'blacklist cramfs\n', 'blocked by another setting'],
  [true, INSMOD, 'blacklist cramfs2\n', undefined],
])('loaded: %s with %j and %j finds %s', async (loaded, steps, configuration, found) => {
  machine.view.ask = async (words) => {
    const stdout = words.includes('--showconfig') ? configuration : steps;
    return { is: 'ended', code: 0, stdout, stderr: '' };
  };
  if (loaded) machine.put('/sys/module/cramfs/refcnt', '0');
  const { differences } = await machine.mend(kernelModule, { module: 'cramfs', loaded });
  expect(differences[0]?.found).toBe(found);
});

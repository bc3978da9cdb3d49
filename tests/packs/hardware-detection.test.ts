import { expect, test, vi } from 'vitest';
import { packOnMachine } from '../services/support/pack-on-machine';

test.each(['smart', 'ipmi', 'zfs', 'postfix'])(
  '%s runs no program and adds no group where it does not apply',
  async (name) => {
    const run = vi.fn();
    using pack = await packOnMachine(
      name,
      {},
      { paths: ['/sbin/zpool', '/usr/bin/ipmitool'], run },
    );
    expect(await pack.run()).toMatchObject({ state: 'not-eligible' });
    expect(await pack.verdicts.groups()).toEqual([]);
    expect(run).not.toHaveBeenCalled();
  },
);

test.each([
  ['smart', 'health', ['/usr/sbin/smartctl']],
  ['ipmi', 'sensors', ['/dev/ipmi0', '/usr/bin/ipmitool']],
  ['zfs', 'health', ['/sys/module/zfs', '/sbin/zpool']],
])('%s is unknown if its program fails or prints garbage', async (name, check, paths) => {
  const run = vi.fn();
  using pack = await packOnMachine(name, {}, { paths, run });
  for (const exit of [
    { is: 'failed', reason: 'timed out' },
    { is: 'ended', code: 1, stdout: '', stderr: 'Permission denied' },
    { is: 'ended', code: 0, stdout: 'garbage', stderr: '' },
    { is: 'ended', code: 0, stdout: 'Fan | 30h | o', stderr: '' },
  ]) {
    run.mockResolvedValue(exit);
    expect(await pack.run()).toMatchObject({ state: 'error' });
    // The SMART check does not depend on its group.
    expect(await pack.verdicts.groups()).toEqual(name === 'smart' ? [] : [name]);
    expect(await pack.verdicts.check(check)).toMatch(/^unknown/);
  }
});

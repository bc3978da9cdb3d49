import { expect, test, vi } from 'vitest';
import { createSimulatedProviders } from '@/agent/compliance/inspection/packages/simulated-providers';

const ended = (code, stderr = '') => ({ is: 'ended', code, stdout: '', stderr });

test.each([
  ['dnf', { is: 'failed', reason: 'timed out' }],
  ['dnf', ended(1, 'error: cannot open Packages database in /var/lib/rpm')],
  ['zypper', ended(137)],
  ['apk', ended(99, 'ERROR: Failed to open apk database')],
  ['yum', ended(127, 'rpm: not found')],
])('a failed query does not show that a package is absent: %s %j', async (manager, end) => {
  const run = vi.fn().mockResolvedValueOnce(end).mockResolvedValue(ended(1));
  const provider = createSimulatedProviders('/absent', run);
  await expect(provider('mta', manager, 'remove')).rejects.toThrow('the provider of mta');
  expect(await provider('mta', manager, 'remove')).toBeUndefined();
  expect(run).toHaveBeenCalledTimes(2);
});

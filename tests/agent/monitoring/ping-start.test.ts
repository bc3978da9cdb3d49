import { expect, test } from 'vitest';
import { createSystemHost } from '@/agent/collectors/system-host';
import { runProbe } from '@/agent/monitoring/probes/run-probe';
import { FakeClock } from '../../support/fake-clock';

test.each([
  ['ENOENT', '/no/such/ping'],
  ['EACCES', '/dev/null'],
  // Node.js throws these synchronously, like EPERM for a missing file capability.
  ['ENOTDIR', '/dev/null/ping'],
  ['ENAMETOOLONG', `/${'x'.repeat(300)}`],
])('a ping that cannot start (%s) is unknown', async (code, program) => {
  const host = createSystemHost(new FakeClock());
  const result = await runProbe(
    { type: 'ping', host: '127.0.0.1', timeoutMs: 1_000 },
    { ...host, platform: 'linux', run: (_words, limits) => host.run([program], limits) },
  );
  expect(result).toMatchObject({ state: 'unknown', output: expect.stringContaining(code) });
});

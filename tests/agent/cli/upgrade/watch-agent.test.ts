import { expect, test } from 'vitest';
import { type AgentProbe, watchAgent } from '@/agent/cli/upgrade/watch-agent';
import type { UplinkStatus } from '@/agent/uplink/uplink-status';

const HEALTHY = { pid: 7, responds: true, version: '1.1.0', state: 'connected' };

/** @returns the simulated time that the watch took */
async function watch(
  stateAt: (atMs: number) => Partial<typeof HEALTHY>,
  mustConnect = true,
): Promise<number> {
  let nowMs = 0;
  const now = () => ({ ...HEALTHY, ...stateAt(nowMs) });
  const probe: AgentProbe = {
    process: async () => ({ pid: now().pid, exitStatus: 3 }),
    async info() {
      const { pid, responds, version, state } = now();
      const uplink = { state, reason: 'rejected' } as UplinkStatus;
      return responds ? { pid, version, uplink } : undefined;
    },
    nowMs: () => nowMs,
    async sleep(durationMs) {
      nowMs += durationMs;
    },
  };
  await watchAgent(probe, { version: '1.1.0', mustConnect, steadyMs: 30_000, timeoutMs: 120_000 });
  return nowMs;
}

test('the steady period starts again after a disconnection', async () => {
  expect(await watch((atMs) => (atMs === 20_000 ? { state: 'waiting' } : {}))).toBe(50_500);
});

test('an agent need not connect if the old one was not connected', async () => {
  expect(await watch(() => ({ state: 'waiting' }), false)).toBe(30_000);
});

test.each([
  [{ pid: 0 }, 'it exited with status 3'],
  [{ pid: 8 }, 'it exited'],
  [{ responds: false }, 'it did not respond'],
  [{ version: '1.0.0' }, 'the service still ran 1.0.0'],
  [{ state: 'refused' }, 'not connected to the server (rejected)'],
])('an agent fails if it turns to %j just before the end', async (state, message) => {
  await expect(watch((atMs) => (atMs < 29_000 ? {} : state))).rejects.toThrow(message);
});

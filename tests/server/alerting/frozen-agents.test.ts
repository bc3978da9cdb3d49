import { expect, test, vi } from 'vitest';
import { FrozenAgents } from '@/server/alerting/frozen-agents';
import { FakeClock } from '../../support/fake-clock';

test('an agent counts as frozen only while a peer can connect to its host', async () => {
  const clock = new FakeClock();
  let state = 'ok';
  const ask = vi.fn(async () => [{ state, output: '', latencyMs: 1 }]);
  const agents = new FrozenAgents(clock, ask);
  const after = async (ms: number) => {
    await clock.advance(ms);
    agents.isFrozen('web', '[fd00::2]:6768', 'peer');
    await new Promise(setImmediate);
    return agents.isFrozen('web', '[fd00::2]:6768', 'peer');
  };
  expect(await after(0)).toBe(true);
  expect(ask.mock.calls).toMatchObject([['peer', { probes: [{ host: 'fd00::2', port: 6768 }] }]]);
  state = 'critical';
  expect(await after(30_000)).toBe(false);
  state = 'ok';
  expect(await after(30_000)).toBe(false);
  agents.keepOnly([]);
  expect(await after(0)).toBe(true);
});

import { expect, test } from 'vitest';
import type { AgentInfo } from '@/agent/api/agent-info';
import { waitUntilConnected } from '@/agent/cli/service/wait-until-connected';
import { AppError } from '@/common/base/errors';

type State = AgentInfo['uplink']['state'] | 'absent';

/** An agent that reports the states in order and repeats the last one. */
function agentSaying(...states: readonly { state: State; reason?: string }[]) {
  let asked = 0;
  let sleptMs = 0;
  const client = {
    info() {
      const said = states[Math.min(asked++, states.length - 1)];
      if (said === undefined || said.state === 'absent') {
        return Promise.reject(new AppError('UNREACHABLE', 'nobody'));
      }
      const uplink = { serverUrl: 'wss://x', reason: '', ...said };
      return Promise.resolve({ nodeId: 'n1', uplink } as unknown as AgentInfo);
    },
  };
  const sleep = (durationMs: number) => {
    sleptMs += durationMs;
    return Promise.resolve();
  };
  return {
    sleptMs: () => sleptMs,
    wait: (timeoutMs: number) => waitUntilConnected({ client, sleep, timeoutMs }),
  };
}

test('waiting ends as soon as the agent connects', async () => {
  const agent = agentSaying({ state: 'absent' }, { state: 'connecting' }, { state: 'connected' });
  const { uplink } = await agent.wait(30_000);
  expect(uplink.state).toBe('connected');
  expect(agent.sleptMs()).toBe(200);
});

test.each([
  { state: 'refused' as const, reason: 'revoked' },
  { state: 'off' as const, reason: '' },
  { state: 'waiting' as const, reason: 'Waiting for approval: by a person' },
])('a permanent state ends the wait early: $state', async (said) => {
  const agent = agentSaying({ state: 'connecting' }, said);
  expect((await agent.wait(30_000)).uplink).toMatchObject(said);
});

test('an unreachable server is reported with the network error', async () => {
  const agent = agentSaying({ state: 'waiting', reason: 'connection refused' });
  await expect(agent.wait(1_000)).rejects.toThrow(
    'did not reach wss://x within 1 s: connection refused.',
  );
});

test('an unresponsive agent is reported with troubleshooting advice', async () => {
  const agent = agentSaying({ state: 'absent' });
  await expect(agent.wait(1_000)).rejects.toThrow('The agent did not start within 1 s');
});

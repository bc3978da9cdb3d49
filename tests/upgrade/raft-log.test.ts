import { expect, onTestFinished, test } from 'vitest';
import type { AgentUnderTest } from './support/agent-under-test';
import { Deployment } from './support/deployment';
import { jsonPaths } from './support/field-paths';
import { CURRENT, RELEASE_2, RELEASE_3, RELEASE_4, RELEASE_5 } from './support/paths';
import { eventually } from './support/processes';
import { expectNothingRemoved } from './support/snapshot';

/** Returns the fencing token. */
async function acquireLock(agent: AgentUnderTest): Promise<number> {
  const { code, stdout, stderr } = await agent.run(
    'lock',
    'report',
    '--timeout',
    '90',
    '--',
    'printenv',
    'OPSBRO_LOCK_TOKEN',
  );
  expect(code, stderr).toBe(0);
  return Number(stdout);
}

test.each([RELEASE_2, RELEASE_3, RELEASE_4, RELEASE_5])(
  'a voter keeps the log of release $number and forms a quorum with an old voter',
  async ({ installation }) => {
    const deployment = new Deployment();
    onTestFinished(() => deployment.close());
    const voter = (name: string) => deployment.agent(installation, name);
    const [upgraded, old, stopped] = [voter('upgraded'), voter('old'), voter('stopped')];
    for (const agent of [upgraded, old, stopped]) {
      await agent.configure({ raft: { enabled: true } });
      await agent.start();
      if (agent !== upgraded) await agent.cli('gossip', 'join', upgraded.gossipAddress);
    }
    const voters = JSON.stringify({ voters: ['upgraded', 'old', 'stopped'] });
    await eventually(() => upgraded.api('/v1/raft/bootstrap', 'POST', voters));
    const before = await acquireLock(upgraded);

    // A voter that cannot read its log does not vote, which would leave no quorum.
    await Promise.all([upgraded.stop(), stopped.stop()]);
    upgraded.installation = CURRENT;
    await upgraded.start();
    await upgraded.cli('gossip', 'join', old.gossipAddress);
    const after = await acquireLock(upgraded);
    expect(after).toBeGreaterThan(before);
    expect(await acquireLock(old)).toBeGreaterThan(after);
    // During an election, which a busy machine can cause at any time, there is no leader to list.
    const [state, original] = await eventually(async () => {
      const both = [await upgraded.cli('raft', 'state'), await upgraded.api('/raft/state')];
      for (const { leader } of both) expect(leader).toBeTruthy();
      return both;
    });
    expectNothingRemoved('raft-json', [
      ...jsonPaths('raft state $', state),
      ...jsonPaths('/raft/state $', original),
    ]);
  },
);

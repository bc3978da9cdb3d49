import { join } from 'node:path';
import { expect } from 'vitest';
import type { Deployment } from './deployment';
import { CURRENT, type Release } from './paths';
import { populate } from './populate';
import { populateRelease2, release2State } from './populate-release-2';
import { populateRelease3 } from './populate-release-3';
import { eventually, type Untyped } from './processes';
import { release3State } from './release-3-state';
import { agentState, outboxLength, serverState, storedSamples } from './stored-state';

export type ReleaseData = Awaited<ReturnType<typeof writeReleaseData>>;

/** Fills a server, its backup and an agent with a release, and leaves everything stopped. */
export async function writeReleaseData(deployment: Deployment, release: Release) {
  const backup = join(deployment.directory, 'release.backup');
  const agent = deployment.agent(release.installation, 'upgraded');
  const oldAgent = deployment.agent(release.installation, 'old');
  /** What the release itself read back before the upgrade. */
  const before: Untyped = {};
  const original = await deployment.server(release.installation, 'server');
  const data = await populate(original, agent, await deployment.receiveWebhooks());
  const samples = (selector: string) => storedSamples(original, data.token, selector);
  if (release.number >= 2) await populateRelease2(original, agent);
  const data3 =
    release.number >= 3 ? await populateRelease3(deployment, original, agent) : undefined;
  await oldAgent.join(data.joinString);
  await eventually(async () =>
    expect(await samples('shop_online')).toEqual([[expect.any(Number), 12.5]]),
  );

  // Complete hours move from the journal to chunks a minute after startup. Both formats must be on disk.
  await eventually(
    async () =>
      expect((await original.query('health.server')).store.sealedChunks).toBeGreaterThanOrEqual(5),
    2_000,
  );
  await eventually(async () => {
    for (const { waiting } of await original.query('channels.list')) expect(waiting).toBe(0);
  });
  before.server = await serverState(original, data);
  if (release.number >= 2) before.release2 = await release2State(original, data.nodeId);
  if (data3 !== undefined) before.release3 = await release3State(original, data.nodeId, data3);
  // The agent still adds to the last interval.
  before.collected = (await samples('queue_depth')).slice(0, -1);
  before.audit = (await original.query('audit.list', { limit: 100 })).entries;
  await original.cli('backup', '--to', backup);
  await original.stop();
  original.installation = CURRENT;

  // With the server down, new reports stay in the outbox.
  await agent.cli('ts', 'put', 'shop.offline', '99.75');
  await eventually(async () => expect(await outboxLength(agent)).toBeGreaterThan(1));
  before.agent = await agentState(agent);
  before.checkHistory = await agent.api('/v1/history/checks');
  before.outboxLength = await outboxLength(agent);
  await agent.stop();
  return { deployment, backup, agent, oldAgent, original, data, data3, before };
}

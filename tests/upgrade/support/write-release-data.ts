import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { createDatabase, type Deployment } from './deployment';
import { ManualHost } from './manual-host';
import { CURRENT, NEWEST_RELEASE, RELEASE_2, type Release } from './paths';
import { addRedisPack, PLAIN_PASSWORD } from './plain-password';
import { populate } from './populate';
import { populateRelease2, release2State } from './populate-release-2';
import { populateRelease3 } from './populate-release-3';
import { populateRelease4 } from './populate-release-4';
import { populateRelease5 } from './populate-release-5';
import { eventually, type Untyped } from './processes';
import { release3State } from './release-3-state';
import { release4State } from './release-4-state';
import type { ServerUnderTest } from './server-under-test';
import { agentState, outboxLength, serverState, storedSamples } from './stored-state';

export type ReleaseData = Awaited<ReturnType<typeof writeReleaseData>>;

/** Fills a server, its backup and an agent with a release, and leaves everything stopped. */
export async function writeReleaseData(
  deployment: Deployment,
  release: Release,
  postgresUrl: string,
) {
  const backup = join(deployment.directory, 'before-upgrade.backup');
  const agent = deployment.agent(release.installation, 'upgraded');
  const oldAgent = deployment.agent(release.installation, 'old');
  /** What the release itself read back before the upgrade. */
  const before: Untyped = {};
  const original = await deployment.server(release.installation, 'server');
  const host = new ManualHost(original, deployment.directory, postgresUrl);
  // A rollback follows the manual, whose database has an owner of the same name.
  if (release === NEWEST_RELEASE && original.variables.DATABASE_URL) await host.setUpPostgres();
  if (release === RELEASE_2) [agent, oldAgent].forEach(addRedisPack);
  const data = await populate(original, agent, await deployment.receiveWebhooks());
  const samples = (selector: string) => storedSamples(original, data.token, selector);
  if (release === RELEASE_2) await original.push([PLAIN_PASSWORD]);
  if (release.number >= 2) await populateRelease2(original, agent);
  const data3 =
    release.number >= 3 ? await populateRelease3(deployment, original, agent) : undefined;
  // Before release 4, whose tests roll back to one of its revisions.
  if (release.number >= 5) await populateRelease5(original, agent);
  const data4 =
    release.number >= 4 ? await populateRelease4(deployment, original, agent) : undefined;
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
  if (data4 !== undefined) before.release4 = await release4State(original, data.nodeId);
  // The agent still adds to the last interval.
  before.collected = (await samples('queue_depth')).slice(0, -1);
  before.audit = (await original.query('audit.list', { limit: 100 })).entries;
  if (release === NEWEST_RELEASE) before.keys = await original.cli('keys', 'show');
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
  return {
    deployment,
    postgresUrl,
    host,
    backup,
    agent,
    oldAgent,
    original,
    data,
    data3,
    data4,
    before,
  };
}

/** Copies a stopped server, and has the release move the copy to the other kind of database. */
export async function copyToOtherDatabase(
  { deployment, original, postgresUrl }: ReleaseData,
  release: Release,
): Promise<ServerUnderTest> {
  const { directory, url, cookie, variables } = original;
  const copy = await deployment.server(release.installation, 'moved', Number(new URL(url).port));
  cpSync(directory, copy.directory, { recursive: true });
  copy.variables.DATABASE_URL = variables.DATABASE_URL ?? (await createDatabase(postgresUrl));
  if (variables.DATABASE_URL) {
    await copy.cli('move', '--from-postgres');
    delete copy.variables.DATABASE_URL;
  } else {
    await copy.cli('move', '--to-postgres');
    rmSync(join(copy.directory, 'server/pg'), { recursive: true });
  }
  copy.installation = CURRENT;
  copy.cookie = cookie;
  return copy;
}

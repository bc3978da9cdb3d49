import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { AgentUnderTest } from './agent-under-test';
import { RELEASE_5 } from './paths';
import { eventually } from './processes';
import { DRAFT_FILE, expectRelease5State } from './release-5-state';
import type { ServerUnderTest } from './server-under-test';

export const SITE_KEY = 'first line of the key\nsecond line';

/** Deploys the pack `site`, whose files go to `root`, and stores its secret. */
export async function deploySite(server: ServerUnderTest, root: string): Promise<void> {
  const folder = join(RELEASE_5.fixtures, 'deployed');
  const changes = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .map((path) => ({
      path: relative(folder, path),
      text: readFileSync(path, 'utf8').replaceAll('/ROOT', root),
    }));
  await pushAsRoot(server, changes);
  await server.call('packs.setSecret', {
    pack: 'site',
    name: 'key',
    scope: 'global',
    value: SITE_KEY,
  });
}

/** The test's administrator lacks the enforce permission. */
export async function pushAsRoot(server: ServerUnderTest, changes: readonly object[]) {
  const scope = 'global';
  const { revision: base } = await server.call('packs.files', { scope });
  return server.call('packs.push', { scope, base, changes, reason: 'test' });
}

/** Adds what release 5 introduced. The agent has no allowlist, so it changes nothing. */
export async function populateRelease5(
  server: ServerUnderTest,
  agent: AgentUnderTest,
): Promise<void> {
  await deploySite(server, '/nonexistent');
  await server.mutate('packs.saveDraft', { scope: 'global', version: 0, files: [DRAFT_FILE] });
  await server.call('zones.switchDns', { name: 'east', isOn: true });
  const { nodeId } = await agent.api('/v1/agent');
  await eventually(() => expectRelease5State(server, nodeId));
}

import { chmodSync, existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { Deployment } from './deployment';
import { CURRENT, type Release } from './paths';
import { createAccounts } from './populate';
import { deploySite, pushAsRoot, SITE_KEY } from './populate-release-5';
import { writeFiles } from './write-files';

/** Logs the file that it loads. While `hang` exists, it waits, and then ends without loading it. */
const RELOAD = `#!/bin/sh
cd "$(dirname "$0")"
[ -e hang ] || exec cat shop.conf >>loaded
touch waiting
while [ -e hang ]; do sleep 0.2; done
exit 1`;

/** The release's agent is killed after it wrote a file, and before its command has succeeded. */
export async function expectPassFinished({ installation }: Release): Promise<void> {
  const deployment = new Deployment();
  onTestFinished(() => deployment.close());
  const [root, owner] = [join(deployment.directory, 'host'), join(deployment.directory, 'owner')];
  const read = (name: string) => readFileSync(join(root, name), 'utf8');
  writeFiles(root, { reload: RELOAD, loaded: '' });
  chmodSync(join(root, 'reload'), 0o700);
  writeFiles(owner, { 'allowlist.yaml': { enforce: ['*'], files: [`${root}/`], exec: ['*'] } });

  const server = await deployment.server(installation, 'server');
  await server.start();
  await createAccounts(server);
  const agent = deployment.agent(installation, 'web');
  await agent.join((await server.mutate('enrolment.create', { usesMax: 1 })).joinString);
  rmSync(`${agent.directory}-packs/shop/generators`, { recursive: true });
  await agent.start('--allowlist-directory', owner);
  await deploySite(server, root);
  await expect.poll(() => read('loaded')).toBe('listen 8080;\n');
  await expect.poll(() => read('site.key')).toBe(`${SITE_KEY}\n`);

  writeFiles(root, { hang: '' });
  const text = 'nodes: {web: {hosts: {shop: {port: 8081}}}}\n';
  await pushAsRoot(server, [{ path: 'site/parameter-overrides.yaml', text }]);
  await expect.poll(() => existsSync(join(root, 'waiting'))).toBe(true);
  await agent.kill();
  await server.stop();
  for (const name of ['hang', 'site.key']) rmSync(join(root, name));
  expect([read('shop.conf'), read('loaded')]).toEqual(['listen 8081;\n', 'listen 8080;\n']);

  agent.installation = CURRENT;
  await agent.start('--allowlist-directory', owner);
  await expect.poll(() => read('loaded')).toBe('listen 8080;\nlisten 8081;\n');
  await expect.poll(() => read('site.key')).toBe(`${SITE_KEY}\n`);
  expect(statSync(join(root, 'site.key')).mode & 0o777).toBe(0o600);

  server.installation = CURRENT;
  await server.start();
  await expect
    .poll(() => server.query('packs.nodes', { scope: 'global' }))
    .toMatchObject([{ convergence: { state: 'converged' } }]);
  expect(read('loaded')).toBe('listen 8080;\nlisten 8081;\n');
  expect(existsSync(join(root, 'audited'))).toBe(false);
}

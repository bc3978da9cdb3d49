import { appendFileSync, cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { Deployment } from './support/deployment';
import { CURRENT, RELEASE_2 } from './support/paths';
import { createAccounts } from './support/populate';

const FILE = 'redis/parameters.yaml';
const deployment = new Deployment();
afterAll(() => deployment.close());

test('a deployed password is hidden by the upgrade, and still reaches an old agent', async () => {
  const server = await deployment.server(RELEASE_2.installation, 'server');
  await server.start();
  await createAccounts(server);
  await server.push([{ path: FILE, text: 'password: hunter2\n' }]);
  await server.stop();
  server.installation = CURRENT;
  await server.start();

  const agent = deployment.agent(RELEASE_2.installation, 'old');
  await agent.join((await server.cli('join-token', 'create')).joinString);
  for (const file of ['redis/pack.yaml', FILE])
    cpSync(join(RELEASE_2.installation, 'packs', file), join(`${agent.directory}-packs`, file));
  await agent.start();
  const onNode = () =>
    readFileSync(join(agent.directory, 'packs/pushed/global/packs', FILE), 'utf8');
  await expect.poll(onNode).toBe('password: hunter2\n');

  const folder = join(deployment.directory, 'packs');
  await server.cli('packs', 'pull', folder);
  expect(readFileSync(join(folder, FILE), 'utf8')).toMatch(/^password: <secret:\w+>\n$/);
  appendFileSync(join(folder, FILE), 'memory_warning: 50\n');
  await server.cli('packs', 'push', folder, '--reason', 'test');
  await expect.poll(onNode).toBe('password: "hunter2"\nmemory_warning: 50\n');

  await server.cli('packs', 'set', 'redis', 'memory_warning=60', '--scope', 'group:other');
  expect(await server.cli('packs', 'nodes')).toMatchObject([{ status: 'applied' }]);
  await server.cli('packs', 'set', 'redis', 'memory_warning=60', '--scope', 'node:old');
  expect(await server.cli('packs', 'nodes')).toMatchObject([
    { status: 'partial', problem: expect.stringContaining('too old') },
  ]);
});

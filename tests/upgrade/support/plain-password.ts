import { appendFileSync, cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { AgentUnderTest } from './agent-under-test';
import { RELEASE_2 } from './paths';
import type { Untyped } from './processes';
import type { ServerUnderTest } from './server-under-test';

const FILE = 'redis/parameters.yaml';
/** Release 2 stores a deployed password as plain text. */
export const PLAIN_PASSWORD = { path: FILE, text: 'password: hunter2\n' };

export function addRedisPack(agent: AgentUnderTest): void {
  for (const file of ['redis/pack.yaml', FILE])
    cpSync(join(RELEASE_2.installation, 'packs', file), join(`${agent.directory}-packs`, file));
}

/** @param agent of release 2, with the name `old` */
export async function expectPasswordDeployed(
  server: ServerUnderTest,
  agent: AgentUnderTest,
): Promise<void> {
  const onNode = () =>
    readFileSync(join(agent.directory, 'packs/pushed/global/packs', FILE), 'utf8');
  await expect.poll(onNode).toBe('password: hunter2\n');

  const folder = `${server.directory}-packs`;
  await server.cli('packs', 'pull', folder);
  expect(readFileSync(join(folder, FILE), 'utf8')).toMatch(/^password: <secret:\w+>\n$/);
  appendFileSync(join(folder, FILE), 'memory_warning: 50\n');
  await server.cli('packs', 'push', folder, '--reason', 'test');
  await expect.poll(onNode).toBe('password: "hunter2"\nmemory_warning: 50\n');

  const statusAfterOverride = async (scope: string) => {
    await server.cli('packs', 'set', 'redis', 'memory_warning=60', '--scope', scope);
    const nodes = await server.query('packs.nodes', { scope: 'global' });
    return nodes.find(({ name }: Untyped) => name === 'old');
  };
  expect(await statusAfterOverride('group:other')).toMatchObject({ status: 'applied' });
  expect(await statusAfterOverride('node:old')).toMatchObject({
    status: 'partial',
    problem: expect.stringContaining('too old'),
  });
}

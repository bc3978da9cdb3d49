// Covers: server/monitors, prisma/migrations
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startPostgres } from '@/scripts/lib/postgres.mjs';
import { Deployment } from './support/deployment';
import { CURRENT, RELEASE_3, RELEASE_4 } from './support/paths';
import { eventually } from './support/processes';
import type { ServerUnderTest } from './support/server-under-test';

const HEARTBEAT = { type: 'heartbeat', period: '1d' };
const postgres = await startPostgres();
afterAll(() => postgres.stop());

function save(
  server: ServerUnderTest,
  name: string,
  keys: object = {},
): Promise<{ revision: number }> {
  return server.call('monitors.save', {
    name,
    replace: true,
    definition: { ...HEARTBEAT, ...keys },
  });
}

/** The monitor's state after it receives a body. */
async function stateAfter(
  server: ServerUnderTest,
  name: string,
  body = 'Backup failed',
): Promise<string> {
  const get = () => server.call('monitors.get', { name });
  await eventually(async () => expect((await get()).heartbeatUrl).not.toBeNull());
  const url = server.url + new URL((await get()).heartbeatUrl).pathname;
  expect((await fetch(url, { method: 'POST', body })).status).toBe(200);
  await eventually(async () => expect((await get()).status.state).not.toBe('pending'));
  // Version 0.2.0 has no recent probes.
  const { recentProbes, status } = await get();
  return (recentProbes?.at(-1) ?? status).state;
}

describe.each([
  ['0.2.0', 'embedded', RELEASE_3, 'ok'],
  ['0.2.0', 'PostgreSQL', RELEASE_3, 'ok'],
  ['0.3.0', 'PostgreSQL', RELEASE_4, 'critical'],
])('a heartbeat of %s, %s database', (_, database, { installation }, state) => {
  const deployment = new Deployment(database === 'PostgreSQL' ? postgres.url : undefined);
  const [backup, folder] = [
    join(deployment.directory, 'backup'),
    join(deployment.directory, 'packs'),
  ];
  let server: ServerUnderTest;
  let revision: number;

  beforeAll(async () => {
    server = await deployment.server(installation, 'server');
    await server.start();
    ({ revision } = await save(server, 'job'));
    expect(await stateAfter(server, 'job')).toBe(state);
    await server.cli('packs', 'pull', folder);
    await server.cli('backup', '--to', backup);
    await server.stop();
    server.installation = CURRENT;
    await server.start();
  });
  afterAll(() => deployment.close());

  test('keeps its reading, which the form receives, without a new revision', async () => {
    expect(await stateAfter(server, 'job')).toBe(state);
    expect(await stateAfter(server, 'job', 'status=down')).toBe('critical');
    expect(await stateAfter(server, 'job', 'errors: No known data errors')).toBe('ok');
    const { definition } = await server.call('monitors.get', { name: 'job' });
    expect(definition.read_output).toBe(state === 'ok' ? 'signals' : undefined);
    expect(await save(server, 'job')).toMatchObject({ revision });
  });

  test('keeps it after an old script, an old folder, and a removal that is rolled back', async () => {
    await save(server, 'job', { grace: '1h' });
    expect(await stateAfter(server, 'job')).toBe(state);
    await server.cli('packs', 'push', folder, '--replace', '--reason', 'test');
    expect(await stateAfter(server, 'job')).toBe(state);
    await server.call('monitors.remove', { name: 'job' });
    await server.cli('packs', 'rollback', String(revision), '--reason', 'test');
    expect(await stateAfter(server, 'job')).toBe(state);
  });

  test('obeys the setting, and does not change the default of a new monitor', async () => {
    await save(server, 'job', { read_output: 'guess' });
    expect(await stateAfter(server, 'job')).toBe('critical');
    await save(server, 'job', { read_output: 'signals' });
    expect(await stateAfter(server, 'job')).toBe('ok');
    await save(server, 'new');
    expect(await stateAfter(server, 'new')).toBe('critical');
  });

  test('does not stop an old agent from applying a revision with the new keys', async () => {
    const saved = await save(server, 'job', { read_output: 'signals', failure_pattern: 'fail' });
    expect(await stateAfter(server, 'job')).toBe('critical');
    const agent = deployment.agent(installation, 'agent');
    await agent.join((await server.call('enrolment.create', {})).joinString);
    await agent.start();
    await expect
      .poll(() => server.call('packs.nodes', { scope: 'global' }))
      .toMatchObject([{ revision: saved.revision, refused: 0 }]);
  });

  test('keeps its reading when its backup is restored', async () => {
    const restored = await deployment.server(CURRENT, 'restored');
    await restored.cli('restore', backup);
    await restored.start();
    expect(await stateAfter(restored, 'job')).toBe(state);
  });
});

import { expect } from 'vitest';
import type { ServerUnderTest } from './server-under-test';

/** A draft need not be valid. */
export const DRAFT_FILE = { path: 'site/checks/new.yaml', text: 'summary: [', before: null };

/** Holds on release 5 once `populateRelease5` has taken effect, and on every later build. */
export async function expectRelease5State(server: ServerUnderTest, nodeId: string): Promise<void> {
  const including = (fields: object) => expect.arrayContaining([expect.objectContaining(fields)]);
  const services = await server.query('roles.list', { detected: true });
  expect(services).toEqual(including({ id: 'site.service', name: 'site', isDetected: true }));
  expect(services).toEqual(including({ id: 'site.till', name: 'till', ports: [8443] }));
  expect(await server.query('packs.draft', { scope: 'global' })).toMatchObject({
    version: 1,
    files: [DRAFT_FILE],
  });
  expect(await server.query('packs.ruleModes')).toMatchObject([
    { rules: 'site.files', rule: 'key', group: 'web', mode: 'enforce' },
  ]);
  expect(await server.query('packs.secrets', { pack: 'site' })).toMatchObject([
    { name: 'key', nodes: ['upgraded'], destinations: ['/nonexistent/site.key'] },
  ]);
  expect(await server.query('compliance.generators')).toEqual(
    including({ rules: 'site.generators.hosts', targets: ['/nonexistent/{{item.name}}.conf'] }),
  );
  const inapplicable = { nodeId, check: 'site.elsewhere', all: true };
  expect(await server.query('checks.list', inapplicable)).toMatchObject({
    rows: [{ applies: false, reason: expect.stringContaining('absent') }],
  });
  expect(await server.query('zones.list')).toEqual(including({ name: 'east', hasDns: true }));
}

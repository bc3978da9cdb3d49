import { expect } from 'vitest';
import { manual } from './manual-host';
import { NEWEST_RELEASE } from './paths';
import type { ReleaseData } from './write-release-data';

/** Follows the manual from an upgraded server back to the newest release and its backup. */
export async function expectRollback({ host, before }: ReleaseData): Promise<void> {
  const { server } = host;
  const [prepare = '', embedded = '', external = ''] = manual('upgrade', 'Roll back the server');
  const restore = server.variables.DATABASE_URL
    ? [...manual('postgresql', 'Empty the database for a restore'), external]
    : [embedded];
  host.tarball = NEWEST_RELEASE.installation;
  await host.run(prepare, ...restore);
  // The test of the audit chain added a zone after the upgrade.
  const zones: { name: string }[] = await server.call('zones.list');
  expect(zones.map(({ name }) => name).sort()).toEqual(['default', 'east']);
  expect(await server.cli('keys', 'show')).toEqual(before.keys);
  expect(await server.call('audit.verify')).toMatchObject({ ok: true });
}

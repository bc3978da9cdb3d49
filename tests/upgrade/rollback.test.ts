import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { startPostgres } from '@/scripts/lib/postgres.mjs';
import { Deployment } from './support/deployment';
import { ManualHost, manual } from './support/manual-host';
import { CURRENT, NEWEST_RELEASE } from './support/paths';

const { installation } = NEWEST_RELEASE;
const postgres = await startPostgres();
const deployment = new Deployment();

afterAll(async () => {
  await deployment.close();
  postgres.stop();
});

test.each(['embedded', 'PostgreSQL'])(
  'a server rolls back to the newest release on the %s database',
  async (database) => {
    const server = await deployment.server(installation, database);
    const host = new ManualHost(server, deployment.directory, postgres.url);
    const restart = () => host.run('sudo systemctl restart opsbro-server');
    const addZone = (name: string) =>
      server.cli('call', 'zones.create', JSON.stringify({ name, note: '', parent: null }));
    if (database === 'PostgreSQL') await host.setUpPostgres();
    await restart();
    await addZone('before');
    const keys = await server.cli('keys', 'show');
    await server.cli('backup', '--to', join(host.home, 'before-upgrade.backup'));
    server.installation = CURRENT;
    await restart();
    await addZone('after');

    const [prepare = '', embedded = '', external = ''] = manual('upgrade', 'Roll back the server');
    host.tarball = installation;
    if (database === 'embedded') await host.run(prepare, embedded);
    else
      await host.run(
        prepare,
        ...manual('postgresql', 'Empty the database for a restore'),
        external,
      );
    const zones: { name: string }[] = await server.cli('call', 'zones.list');
    expect(zones.map(({ name }) => name).sort()).toEqual(['before', 'default']);
    expect(await server.cli('keys', 'show')).toEqual(keys);
    expect(await server.cli('audit', 'verify')).toMatchObject({ ok: true });
    await server.stop();
  },
);

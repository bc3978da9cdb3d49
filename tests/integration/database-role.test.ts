// @module-tag root
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startPostgres } from '../../scripts/lib/postgres.mjs';
import { admin, startTestServer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const WAIT = { timeout: 100_000, interval: 200 };
const GUIDE = readFileSync(join(import.meta.dirname, '../../docs/guides/automation.md'), 'utf8');
const PASSWORD = `zq7'; "$pass\\word`;

function exampleOf(path: string): string {
  const start = GUIDE.indexOf(`# ${path}\n`);
  return GUIDE.slice(start, GUIDE.indexOf('```', start));
}

test.runIf(existsSync('/usr/lib/postgresql'))(
  "the guide's rule repairs a password that was changed by hand, and reveals it nowhere",
  async () => {
    const postgres = await startPostgres();
    onTestFinished(postgres.stop);
    const { port } = new URL(postgres.url);
    const sql = (text: string): string =>
      String(execFileSync('psql', ['-XAtc', text, postgres.url])).trim();
    const hba = sql('SHOW hba_file');
    writeFileSync(
      hba,
      'local all all peer\nhost all opsbro all trust\nhost all all all scram-sha-256\n',
    );
    sql('CREATE ROLE postgres SUPERUSER LOGIN; SELECT pg_reload_conf()');
    const canLogIn = (password: string): boolean =>
      spawnSync('psql', ['-Xwc', '', postgres.url.replace('opsbro@', 'shop@')], {
        env: { PATH: process.env.PATH, PGPASSWORD: password },
      }).status === 0;

    await using server = await startTestServer();
    await using fleet = new SmallFleet(server);
    const { packs } = server.as({ ...admin, grants: ['enforce'] });
    const entry = '(user=postgres environment=PGHOST,PGPASSWORD,PGPORT';
    const exec = [`${entry}) psql`, `${entry} stdin) psql`];
    writeFileSync(
      join(fleet.owner, 'allowlist.yaml'),
      JSON.stringify({ enforce: ['command'], exec }),
    );
    const { agent, directory } = await fleet.join('db-1');
    agent.groups.setConfigured(['db']);
    const rules = exampleOf('compliance/database.yaml').replace(
      'environment: {',
      `environment: { PGHOST: ${dirname(dirname(hba))}, PGPORT: '{{parameters.port}}',`,
    );
    const draft = async (files: Record<string, string>) => ({
      scope: 'global',
      base: (await packs.files({ scope: 'global' })).revision,
      changes: Object.entries(files).map(([path, text]) => ({ path: `shop/${path}`, text })),
      reason: 'Test',
    });
    await packs.push(
      await draft({
        'pack.yaml': 'name: shop\nversion: 1.0.0\nsummary: Shop.\n',
        'parameters.yaml': `db_password: { type: string, default: "", secret: true, help: A. }\nport: { type: int, default: ${port}, help: B. }\n`,
        'compliance/database.yaml': rules,
      }),
    );
    const secret = { pack: 'shop', name: 'db_password', scope: 'global' };
    expect(await packs.setSecret({ ...secret, value: PASSWORD })).toMatchObject({
      destinations: [expect.stringMatching(/^command psql \(\w+\)$/)],
    });
    await expect.poll(() => canLogIn(PASSWORD), WAIT).toBe(true);

    const { compliance } = agent.monitoring;
    const run = async () => (await compliance.run('shop.database')).rules[0];
    expect(await run()).toMatchObject({ state: 'compliant' });
    sql("ALTER ROLE shop PASSWORD 'by hand'");
    expect(await run()).toMatchObject({
      state: 'fixed',
      differences: [{ found: expect.stringContaining('password authentication failed') }],
    });
    expect([canLogIn(PASSWORD), canLogIn('by hand')]).toEqual([true, false]);

    await packs.setSecret({ ...secret, value: 'zq7-rotated' });
    await expect.poll(() => canLogIn('zq7-rotated'), { ...WAIT, timeout: 30_000 }).toBe(true);

    const edit = await draft({ 'compliance/database.yaml': rules.replace('SELECT 1', 'SELECT 2') });
    const preview = JSON.stringify(
      await packs.preview({ scope: 'global', base: edit.base, changes: edit.changes }),
    );
    expect(preview).toContain('was not entered for this command');
    await packs.push(edit);
    await expect.poll(async () => (await run())?.reason, WAIT).toContain('enter it again');

    const stored = await server.database.query('SELECT json FROM "NodeDocument"');
    expect(JSON.stringify([stored.rows, preview, compliance.history(), fleet.log])).not.toContain(
      'zq7',
    );
    const found = String(spawnSync('grep', ['-rl', 'zq7', directory]).stdout);
    expect(found).toBe(`${directory}/packs/pushed/node.json\n`);
  },
  300_000,
);

// npm run test:postgres [-- <files>]: runs tests on a temporary PostgreSQL server, or on the one at
// OPSBRO_TEST_DATABASE_URL. By default: every file that has PostgreSQL-only tests, and those in
// which the two databases differ. `-- tests/server tests/integration` runs all server tests.
import { spawnSync } from 'node:child_process';
import { startPostgres } from './lib/postgres.mjs';
import { checkNode, root, setUp } from './lib/set-up.mjs';
import { run } from './lib/stages.mjs';
import { postgresOnlyFiles } from './lib/test-files.mjs';

/** Locks, races and crash recovery. */
const DIFFERING = ['db/migrate', 'journal-', 'enrol-race'];

run(async () => {
  checkNode();
  await setUp();
  const given = process.env.OPSBRO_TEST_DATABASE_URL;
  const postgres = given ? { url: given, stop: () => undefined } : await startPostgres();
  const chosen = process.argv.slice(2);
  const tests = chosen.length > 0 ? chosen : [...postgresOnlyFiles(), ...DIFFERING];
  const { status } = spawnSync(
    process.execPath,
    ['node_modules/vitest/vitest.mjs', 'run', ...tests],
    {
      cwd: root,
      stdio: 'inherit',
      env: { ...process.env, OPSBRO_TEST_DATABASE_URL: postgres.url },
    },
  );
  postgres.stop();
  process.exit(status ?? 1);
});

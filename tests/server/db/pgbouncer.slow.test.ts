import { spawn } from 'node:child_process';
import { chmodSync, existsSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { systemClock } from '@/common/node/system-clock';
import { openDatabase } from '@/server/db/open-database';
import { quietLog } from '../../support/test-database';
import { createTestPostgres, onPostgres } from '../../support/test-postgres';
import { testFolder } from './transfer/transfer-rig';

const PGBOUNCER = '/usr/sbin/pgbouncer';

test.skipIf(!onPostgres || !existsSync(PGBOUNCER)).each([
  ['rejects', 'extra_float_digits'],
  ['ignores', 'options,statement_timeout,idle_in_transaction_session_timeout'],
])(
  'the server refuses a PgBouncer that %s startup parameters, and says why',
  async (_, ignored) => {
    await using postgres = await createTestPostgres();
    using folder = testFolder();
    chmodSync(folder.path, 0o777);
    const { hostname, port, username, pathname } = new URL(postgres.url);
    writeFileSync(
      folder.file('ini'),
      `[databases]
* = host=${hostname} port=${port} user=${username}
[pgbouncer]
unix_socket_dir = ${folder.path}
listen_port = 5432
auth_type = any
pool_mode = transaction
ignore_startup_parameters = ${ignored}
`,
    );
    const user = process.getuid?.() === 0 ? ['-u', 'nobody'] : [];
    const pooler = spawn(PGBOUNCER, [...user, folder.file('ini')], { stdio: 'ignore' });
    onTestFinished(() => void pooler.kill('SIGKILL'));
    await expect.poll(() => existsSync(folder.file('.s.PGSQL.5432'))).toBe(true);
    const url = `postgresql://${username}@localhost${pathname}?host=${folder.path}`;
    const opening = openDatabase({ url, directory: '', clock: systemClock, log: quietLog });
    await expect(opening).rejects.toThrow('connection pooler such as PgBouncer');
  },
);

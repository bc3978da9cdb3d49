import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { until } from '../scripts/launched';

const VERSIONS = '/usr/lib/postgresql';
const PORT = 21_760;

/**
 * Starts Debian's PostgreSQL in a temporary directory, with fsync, on a Unix socket. It cannot run
 * as root, so root runs it as the package's user.
 * @param folder parent of the temporary directory
 */
export function startBenchPostgres(folder = tmpdir()) {
  const directory = mkdtempSync(join(folder, 'opsbro-bench-pg-'));
  const isRoot = userInfo().uid === 0;
  const user = isRoot ? 'postgres' : userInfo().username;
  if (isRoot) {
    chmodSync(directory, 0o755);
    chownSync(directory, idOf('-u', user), idOf('-g', user));
  }
  const data = join(directory, 'data');
  const run = (program: string, words: readonly string[]) => {
    const path = join(programs(), program);
    const command = isRoot
      ? ['setpriv', `--reuid=${user}`, `--regid=${user}`, '--init-groups', path]
      : [path];
    const [first = '', ...rest] = [...command, ...words];
    execFileSync(first, rest, { stdio: ['ignore', 'ignore', 'inherit'], cwd: directory });
  };
  run('initdb', ['-D', data, '-A', 'trust', '-U', 'bench', '-E', 'UTF8', '--locale=C.UTF-8']);
  const settings = `-p ${PORT} -k ${directory} -c listen_addresses= -c max_wal_size=4GB`;
  const start = () => {
    run('pg_ctl', ['-D', data, '-w', '-l', join(directory, 'log'), '-o', settings, 'start']);
    return Number.parseInt(readFileSync(join(data, 'postmaster.pid'), 'utf8'), 10);
  };
  let pid = start();
  const create = (name: string) =>
    run('createdb', ['-h', directory, '-p', String(PORT), '-U', 'bench', name]);
  create('source');
  return {
    url: (name: string) =>
      `postgresql://bench@localhost:${PORT}/${name}?host=${encodeURIComponent(directory)}`,
    create,
    get pid() {
      return pid;
    },
    /** Stops without a checkpoint or any access to the disk, which may be gone. */
    async crash() {
      spawnSync('kill', ['-QUIT', String(pid)]);
      await until('PostgreSQL has ended', () => !existsSync(`/proc/${pid}`), 60_000);
    },
    recover() {
      pid = start();
    },
    stop() {
      run('pg_ctl', ['-D', data, '-m', 'immediate', 'stop']);
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

function programs(): string {
  const newest = existsSync(VERSIONS) ? readdirSync(VERSIONS).sort().at(-1) : undefined;
  if (newest === undefined) throw new Error('PostgreSQL is missing: apt-get install postgresql');
  return join(VERSIONS, newest, 'bin');
}

function idOf(flag: '-u' | '-g', user: string): number {
  return Number(execFileSync('id', [flag, user], { encoding: 'utf8' }));
}

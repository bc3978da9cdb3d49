import { AppError } from '@/common/base/errors';
import { VERSION } from '@/common/base/version';
import type { ValuesOf } from '@/common/node/cli/command';
import { MIGRATIONS_DIRECTORY } from '@/server/db/migrate';
import { openStoredSession } from '@/server/db/older-major/stored-session';
import type { TransferResult } from '@/server/db/transfer/fill-database';
import { assertNoServers, moveToDirectory, moveToPostgres } from '@/server/platform/backups/move';
import { closing } from '../cli-locations';
import { type CliTools, defineCommand } from '../define-command';
import { loadPostgres } from '../load-postgres';
import { databaseUrlFileOption, flag, SERVER_OPTIONS } from '../options';

type MoveOptions = ValuesOf<typeof OPTIONS>;

const OPTIONS = {
  ...SERVER_OPTIONS,
  toPostgres: flag('Migrate the embedded database to an empty PostgreSQL database.'),
  fromPostgres: flag('Migrate from PostgreSQL to a data directory without a database.'),
  databaseUrlFile: databaseUrlFileOption,
};

export const MOVE_COMMANDS = [
  defineCommand({
    path: 'move',
    summary: 'Migrate to or from PostgreSQL.',
    options: OPTIONS,
    arguments: {},
    run: (given) => move(given, given.options),
  }),
];

async function move(tools: CliTools, options: MoveOptions): Promise<void> {
  const { out, places, clock, actor } = tools;
  if (options.toPostgres === options.fromPostgres) {
    throw new AppError('INVALID', 'Specify --to-postgres or --from-postgres.');
  }
  const moving = {
    by: actor,
    clock,
    folder: places.serverDirectory(options),
    program: VERSION,
    madeAtMs: clock.wallMs(),
    migrationsDirectory: MIGRATIONS_DIRECTORY,
    onStep: out.step,
  };
  const url = places.neededUrl(options);
  const openPostgres = await loadPostgres();
  const filled = await places.withDirectory(options, async (directory) =>
    closing(await openPostgres(url), async (postgres) => {
      if (options.fromPostgres) {
        await assertNoServers(postgres);
        return await moveToDirectory(postgres, directory, moving);
      }
      const embedded = await openStoredSession(directory);
      if (embedded === undefined) {
        throw new AppError(
          'NOT_FOUND',
          `No database found in ${directory}; specify the data directory with --data.`,
        );
      }
      return await closing(embedded, (session) => moveToPostgres(session, postgres, moving));
    }),
  );
  out.done();
  printResult(tools, filled, options);
}

function printResult(
  { out }: CliTools,
  { tables, rows }: TransferResult,
  options: MoveOptions,
): void {
  if (options.json) out.json({ rows, tables: Object.fromEntries(tables) });
  else printSummary(out, tables, rows, options.toPostgres === true);
}

function printSummary(
  out: CliTools['out'],
  tables: TransferResult['tables'],
  rows: number,
  toPostgres: boolean,
): void {
  out.table(
    ['table', 'rows', 'sha-256 (verified)'],
    [...tables].map(([name, digest]) => [name, String(digest.rows), digest.sha256.slice(0, 16)]),
  );
  out.line(`Moved ${rows} rows; the source is unchanged.`);
  out.line(
    toPostgres
      ? 'Start the server with DATABASE_URL from now on; its keys stay in the data directory.'
      : 'Start the server without DATABASE_URL from now on. Keep its server/keys folder, which agents use to authenticate it.',
  );
}

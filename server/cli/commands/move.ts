import type { Command } from 'commander';
import { AppError } from '@/common/base/errors';
import { VERSION } from '@/common/base/version';
import { inspectDataDirectory } from '@/server/db/data-directory';
import { MIGRATIONS_DIRECTORY } from '@/server/db/migrate';
import type { TransferResult } from '@/server/db/transfer/fill-database';
import { openPgliteSession } from '@/server/db/transfer/pglite-session';
import { openPostgresTransfer } from '@/server/db/transfer/postgres-transfer-session';
import { assertNoServers, moveToDirectory, moveToPostgres } from '@/server/platform/backups/move';
import { closing, type LocationOptions } from '../cli-locations';
import { type CliTools, commandOf, DATABASE_URL_FILE, type JsonOption } from '../cli-tools';

interface MoveOptions extends LocationOptions, JsonOption {
  readonly toPostgres?: boolean;
  readonly fromPostgres?: boolean;
}

/** `move`: migrates between the embedded database and PostgreSQL. */
export function addMoveCommand(program: Command, tools: CliTools): void {
  commandOf(program, 'move', 'Migrate to or from PostgreSQL.')
    .option('--to-postgres', 'Migrate the embedded database to an empty PostgreSQL database.')
    .option('--from-postgres', 'Migrate from PostgreSQL to a data directory without a database.')
    .option(...DATABASE_URL_FILE)
    .action((options: MoveOptions) => move(tools, options));
}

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
  const filled = await places.withDirectory(options, async (directory) =>
    closing(await openPostgresTransfer(url), async (postgres) => {
      if (options.fromPostgres) {
        await assertNoServers(postgres);
        return await moveToDirectory(postgres, directory, moving);
      }
      if (inspectDataDirectory(directory) === 'missing') {
        throw new AppError(
          'NOT_FOUND',
          `No database found in ${directory}; specify the data directory with --data.`,
        );
      }
      const embedded = await openPgliteSession(directory);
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

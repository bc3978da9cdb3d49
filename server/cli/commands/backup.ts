import { accessSync, constants, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import { AppError, messageOf } from '@/common/base/errors';
import { formatBytes } from '@/common/base/format';
import { VERSION } from '@/common/base/version';
import type { ValuesOf } from '@/common/node/cli/command';
import { isNotListening } from '@/server/api/console/console-request';
import { recordLastDatabase } from '@/server/db/last-database';
import { MIGRATIONS_DIRECTORY } from '@/server/db/migrate';
import { postgresAddress } from '@/server/db/postgres-address';
import { madeAtText } from '@/server/db/transfer/backup-format';
import { checkBackup } from '@/server/db/transfer/check-backup';
import { digestDatabase, readDatabase } from '@/server/db/transfer/read-database';
import { filePieces } from '@/server/db/transfer/server-files';
import { withFiles } from '@/server/db/transfer/stream-parts';
import { copyFileAtomically, writeBackup } from '@/server/db/transfer/write-backup';
import { createBackupFiles } from '@/server/platform/backups/backup-files';
import {
  type Restored,
  restoreDirectory,
  restorePostgres,
} from '@/server/platform/backups/restore';
import { asOwnerWithFile, otherOwnerOf } from '../as-owner';
import { closing } from '../cli-locations';
import { type CliTools, defineCommand, type JsonOption } from '../define-command';
import { withoutLeftovers } from '../empty-directories';
import { loadPostgres } from '../load-postgres';
import { databaseUrlFileOption, flag, SERVER_OPTIONS, text } from '../options';

type Options = ValuesOf<typeof OPTIONS>;

type BackupOptions = ValuesOf<typeof BACKUP_OPTIONS>;

const OPTIONS = {
  ...SERVER_OPTIONS,
  databaseUrlFile: databaseUrlFileOption,
  embedded: flag('Use the embedded database even if PostgreSQL is configured.'),
};

const BACKUP_OPTIONS = {
  ...OPTIONS,
  to: text(
    'file',
    'Output file, on the server host only. Default: the backup directory.',
  ).optional(),
  keys: z
    .boolean()
    .default(true)
    .describe('Omit the server keys. Agents will not trust a server restored from it.'),
};

export const BACKUP_COMMANDS = [
  defineCommand({
    path: 'backup',
    summary: 'Create a backup, online or offline.',
    options: BACKUP_OPTIONS,
    arguments: {},
    run: (given) => backup(given, given.options),
  }),
  defineCommand({
    path: 'restore',
    summary: 'Restore the database, keys and dashboards from a backup. The previous data is kept.',
    options: OPTIONS,
    arguments: { file: z.string().describe('Backup file.') },
    run: (given) => restore(given, given.arguments.file, given.options),
  }),
  defineCommand({
    path: 'check',
    summary: 'Verify a backup or the database.',
    options: OPTIONS,
    arguments: {
      file: z.string().optional().describe('Backup file. Default: verify the database.'),
    },
    run: (given) => check(given, given.arguments.file, given.options),
  }),
];

interface Written {
  readonly file: string;
  readonly sizeBytes: number;
}

async function backup(tools: CliTools, options: BackupOptions): Promise<void> {
  const { out, places } = tools;
  if (options.to !== undefined) assertWritable(resolve(options.to));
  const { file, sizeBytes } =
    (await byServer(tools, options)) ??
    (await withoutLeftovers(places.backupDirectory(options), () => backUpDirectly(tools, options)));
  out.done();
  if (options.json) return out.json({ file, sizeBytes, keys: options.keys });
  out.line(
    `Wrote ${file}${tools.remoteUrl ? ' on the server host' : ''}, ${formatBytes(sizeBytes)}.`,
  );
  if (options.keys) {
    out.line(
      'It contains the server keys, which allow impersonating this server. Store it securely.',
    );
  }
}

/** The backup is renamed into place, which would replace a device or a link such as /dev/stdout. */
function assertWritable(file: string): void {
  try {
    accessSync(`${dirname(file)}/.`, constants.W_OK);
    const existing = statSync(file, { throwIfNoEntry: false });
    if (existing?.isFile() === false || dirname(file) === '/dev')
      throw new Error('it is not a regular file');
  } catch (cause) {
    const message = `Cannot write ${file}: ${messageOf(cause)}. Choose another file with --to.`;
    throw new AppError('INVALID', message, { cause });
  }
}

async function runningPid(tools: CliTools, options: Options): Promise<number | undefined> {
  try {
    return await tools.consoleClient(options).pid();
  } catch (error) {
    if (isNotListening(error)) return undefined;
    throw error;
  }
}

/** Requests the backup from the running server; `undefined` if none is running. */
async function byServer(tools: CliTools, options: BackupOptions): Promise<Written | undefined> {
  const { out } = tools;
  const client = tools.client(options);
  if (!tools.remoteUrl && (await runningPid(tools, options)) === undefined) return undefined;
  const { directory } = await client.api.backups.state.query();
  out.step('the server is writing the backup');
  const { name, sizeBytes } = await client.api.backups.create.mutate({ withKeys: options.keys });
  const made = join(directory, name);
  if (options.to === undefined) return { file: made, sizeBytes };
  const file = resolve(options.to);
  out.step(`copying it to ${file}`);
  await copyFileAtomically(made, file);
  out.step('backup complete, running a test restore');
  const rows = await client.api.backups.settled.query();
  const verified = rows.find((row) => row.name === name)?.verified;
  if (verified?.ok === false) {
    throw new AppError(
      'CONFLICT',
      `${file} was written, but its test restore failed: ${verified.reason}`,
    );
  }
  createBackupFiles(directory).remove(name);
  return { file, sizeBytes };
}

/** Reads the database directly: that of a stopped server, or PostgreSQL. */
async function backUpDirectly(
  { places, clock, out }: CliTools,
  options: BackupOptions,
): Promise<Written> {
  const directory = places.serverDirectory(options);
  const files = createBackupFiles(places.backupDirectory(options));
  const madeAtMs = clock.wallMs();
  const name = files.newName('manual', madeAtMs);
  const file = resolve(options.to ?? files.pathOf(name));
  // The owner of the data may be unable to write to the destination that root selected.
  const isStaged = options.to !== undefined && otherOwnerOf(directory) !== undefined;
  const sizeBytes = await places.withDatabase(options, (session) => {
    if (options.to === undefined || isStaged) files.open();
    out.step(`writing ${file}`);
    const pieces = readDatabase(session, { program: VERSION, madeAtMs });
    const stream = withFiles(pieces, filePieces(directory, options.keys));
    return writeBackup(isStaged ? files.pathOf(name) : file, stream.pieces);
  });
  if (isStaged) {
    await copyFileAtomically(files.pathOf(name), file);
    files.remove(name);
  }
  return { file, sizeBytes };
}

async function restore(tools: CliTools, source: string, options: Options): Promise<void> {
  const { out, places, clock, actor } = tools;
  const folder = places.serverDirectory(options);
  const pid = await runningPid(tools, options);
  if (pid !== undefined) {
    throw new AppError('CONFLICT', `${folder} is in use by process ${pid}; stop the server first.`);
  }
  const url = places.databaseUrl(options);
  const database = url === undefined ? join(folder, 'pg') : postgresAddress(url).name;
  const common = { by: actor, migrationsDirectory: MIGRATIONS_DIRECTORY, onStep: out.step, clock };
  const openPostgres = await loadPostgres();
  const restored = await asOwnerWithFile(folder, resolve(source), (file) =>
    places.withDirectory({ data: dirname(folder) }, async (directory) => {
      const result =
        url === undefined
          ? await restoreDirectory({ ...common, file, directory })
          : await closing(await openPostgres(url), (session) =>
              restorePostgres(session, folder, { ...common, file }),
            );
      recordLastDatabase(folder, url);
      return result;
    }),
  );
  out.done();
  printRestored(tools, restored, { ...options, database, isShared: url !== undefined });
}

interface RestoreSummary extends JsonOption {
  /** A directory or a PostgreSQL address. */
  readonly database: string;
  /** Other servers may work on the same database. */
  readonly isShared: boolean;
}

function printRestored(
  { out }: CliTools,
  restored: Restored,
  { json, database, isShared }: RestoreSummary,
): void {
  const { header, rows, kept, keys, dashboards } = restored;
  if (json) {
    const tables = Object.fromEntries(restored.tables);
    out.json({ madeAtMs: header.madeAtMs, rows, tables, kept, keys, dashboards, database });
    return;
  }
  out.line(`Restored ${rows} rows from ${madeAtText(header)}; all tables verified.`);
  out.line(`Database: ${isShared ? 'PostgreSQL at' : 'embedded, in'} ${database}`);
  if (keys.length > 0) out.line(`Restored keys: ${keys.join(', ')}.`);
  if (dashboards.length > 0) out.line(`Restored dashboards: ${dashboards.join(', ')}.`);
  for (const name of kept) out.line(`The previous data is kept as ${name}.`);
  if (keys.length === 0) {
    out.line('No keys were restored, because the backup has none. The server starts only with');
    out.line('the original "server/keys" folder in its data directory.');
  }
  out.line('All users must sign in again. Join tokens and API tokens are revoked. Review users');
  out.line('and nodes: any that were disabled, removed or revoked after the backup');
  out.line('are active again.');
  if (isShared) {
    out.line('Other servers of this database: move the file "server/audit.head" of their data');
    out.line('directory away before they start, because it refers to the replaced audit log.');
  }
}

async function check(tools: CliTools, file: string | undefined, options: Options): Promise<void> {
  const { out, places } = tools;
  const { tables, made } =
    file === undefined
      ? {
          tables: await places.withDatabase(options, (session) =>
            digestDatabase(session, (table) => out.step(`reading ${table}`)),
          ),
          made: undefined,
        }
      : await checkFile(tools, file);
  out.done();
  const digests = [...tables];
  if (options.json) return out.json({ made, tables: Object.fromEntries(tables) });
  const short = digests.map(([name, { rows, sha256 }]) => [
    name,
    String(rows),
    sha256.slice(0, 16),
  ]);
  out.table(['table', 'rows', 'sha-256'], short);
  out.line(made === undefined ? 'All rows are readable.' : `The backup from ${made} is intact.`);
}

async function checkFile({ out }: CliTools, file: string) {
  const path = resolve(file);
  const content = await checkBackup(path, (table, rows) =>
    out.step(`reading ${table}: ${rows} rows`),
  );
  return { tables: content.tables, made: madeAtText(content.header) };
}

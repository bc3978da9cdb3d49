import { existsSync, mkdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { AppError, messageOf } from '@/common/base/errors';
import { assertOwner } from '@/server/db/assert-owner';
import { resolveDataDirectory } from '@/server/db/data-directory';
import { lockDirectory } from '@/server/db/directory-lock';
import { EMBEDDED, readLastDatabase } from '@/server/db/last-database';
import { openStoredSession } from '@/server/db/older-major/stored-session';
import { finishSwap } from '@/server/db/transfer/directory-swap';
import type { TransferSession } from '@/server/db/transfer/transfer-session';
import { asOwner } from './as-owner';
import { defaultServerData } from './default-data';
import { withoutLeftovers } from './empty-directories';
import type { CliEnvironment } from './env';
import { loadPostgres } from './load-postgres';

export interface LocationOptions {
  /** `--data` */
  readonly data?: string | undefined;
  /** `--database-url-file` */
  readonly databaseUrlFile?: string | undefined;
  /** `--embedded` */
  readonly embedded?: boolean | undefined;
}

export type CliLocations = ReturnType<typeof createCliLocations>;

/** Locates a command's server and database. */
export function createCliLocations(environment: CliEnvironment, projectDirectory: string) {
  const { service } = environment;

  /** The server's data directory. */
  function serverDirectory({ data }: LocationOptions): string {
    const root = data ?? environment.data ?? defaultServerData(projectDirectory, service);
    return join(resolve(root), 'server');
  }

  /** The installed service, if it runs on the selected data directory. */
  function serviceAt(options: LocationOptions) {
    const data = dirname(serverDirectory(options));
    return service !== undefined && canonical(service.data) === canonical(data)
      ? service
      : undefined;
  }

  /** The service's settings for its own data, because it does not see this shell's variables. */
  function settingsAt(options: LocationOptions) {
    const found = serviceAt(options);
    return found === undefined || found.unreadableFile !== undefined ? environment : found;
  }

  /**
   * The database that the server uses, unless a flag selects one; `undefined` for the embedded one.
   * @throws {AppError} CONFLICT if the selection is probably not the server's database
   */
  function databaseUrl(options: LocationOptions): string | undefined {
    const { databaseUrlFile, embedded } = options;
    if (embedded && databaseUrlFile !== undefined) {
      throw new AppError('INVALID', 'Specify either --embedded or --database-url-file.');
    }
    if (embedded) return undefined;
    if (databaseUrlFile !== undefined) return readUrl(databaseUrlFile);
    const settings = settingsAt(options);
    if (settings.databaseUrl === undefined && settings === environment) {
      assertEmbedded(serverDirectory(options), serviceAt(options)?.unreadableFile);
    }
    return settings.databaseUrl;
  }

  /**
   * Runs as the owner of the data, with exclusive access to the embedded database's directory.
   * @throws {AppError} CONFLICT naming the process that holds it; FORBIDDEN for another OS user
   */
  function withDirectory<Result>(
    options: LocationOptions,
    work: (directory: string) => Promise<Result>,
  ): Promise<Result> {
    const folder = serverDirectory(options);
    const withLock = async (): Promise<Result> => {
      if (serviceAt(options) !== undefined) assertServiceData(dirname(folder));
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      const directory = resolveDataDirectory(join(folder, 'pg'));
      assertOwner(dirname(directory));
      const lock = await lockDirectory(directory);
      try {
        finishSwap(directory);
        return await work(directory);
      } finally {
        await lock.release();
      }
    };
    return asOwner(folder, () => withoutLeftovers(folder, withLock));
  }

  return {
    serverDirectory,
    databaseUrl,
    withDirectory,

    backupDirectory(options: LocationOptions): string {
      return settingsAt(options).backupDirectory ?? join(serverDirectory(options), 'backups');
    },

    /** @throws {AppError} INVALID if no PostgreSQL URL is configured */
    neededUrl(options: LocationOptions): string {
      if (options.databaseUrlFile !== undefined) return readUrl(options.databaseUrlFile);
      const url = settingsAt(options).databaseUrl ?? environment.databaseUrl;
      if (url !== undefined) return url;
      throw new AppError(
        'INVALID',
        'No PostgreSQL connection string. Use --database-url-file, or set DATABASE_URL.',
      );
    },

    /** Opens the selected database for reading: PostgreSQL, or the embedded one exclusively. */
    async withDatabase<Result>(
      options: LocationOptions,
      work: (session: TransferSession) => Promise<Result>,
    ): Promise<Result> {
      const folder = serverDirectory(options);
      const url = databaseUrl(options);
      // The shell's DATABASE_URL may belong to another server than the one that --data names.
      const namesEmbedded =
        options.data !== undefined &&
        options.databaseUrlFile === undefined &&
        readLastDatabase(folder) === EMBEDDED;
      if (url !== undefined && !namesEmbedded) {
        const openPostgres = await loadPostgres();
        return await asOwner(folder, async () => closing(await openPostgres(url), work));
      }
      return await withDirectory(options, async (directory) => {
        const session = await openStoredSession(directory);
        if (session === undefined) throw nothingThere(directory);
        return await closing(session, work);
      });
    },
  };
}

function canonical(path: string): string {
  return existsSync(path) ? realpathSync(path) : path;
}

function readUrl(file: string): string {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch (cause) {
    throw new AppError('NOT_FOUND', `${file} cannot be read: ${messageOf(cause)}.`, { cause });
  }
}

/** A missing DATABASE_URL does not prove that the server runs without one. */
function assertEmbedded(directory: string, unreadableSettings: string | undefined): void {
  const last = readLastDatabase(directory);
  if (last !== undefined && last !== EMBEDDED) {
    throw new AppError(
      'CONFLICT',
      `The server in ${directory} uses PostgreSQL at ${last}. Set DATABASE_URL or use --database-url-file. To use the embedded database instead, add --embedded.`,
    );
  }
  if (unreadableSettings !== undefined && !existsSync(join(directory, 'pg'))) {
    throw new AppError(
      'FORBIDDEN',
      `Cannot read ${unreadableSettings}, which selects the service's database. Run this command as root.`,
    );
  }
}

/** A directory created here would not belong to the service's account. */
function assertServiceData(data: string): void {
  if (!existsSync(data)) {
    throw new AppError(
      'NOT_FOUND',
      `The service's data directory ${data} is missing. To create it, run "opsbro server service-install --no-start" with the service's options.`,
    );
  }
  assertOwner(data);
}

export async function closing<Result>(
  session: TransferSession,
  work: (session: TransferSession) => Promise<Result>,
): Promise<Result> {
  try {
    return await work(session);
  } finally {
    await session.close();
  }
}

function nothingThere(directory: string): AppError {
  return new AppError(
    'NOT_FOUND',
    `No database found in ${directory}; specify the data directory with --data, or PostgreSQL with --database-url-file.`,
  );
}

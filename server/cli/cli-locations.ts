import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { AppError, messageOf } from '@/common/base/errors';
import { assertOwner } from '@/server/db/assert-owner';
import { inspectDataDirectory, resolveDataDirectory } from '@/server/db/data-directory';
import { lockDirectory } from '@/server/db/directory-lock';
import { finishSwap } from '@/server/db/transfer/directory-swap';
import { openPgliteSession } from '@/server/db/transfer/pglite-session';
import { openPostgresTransfer } from '@/server/db/transfer/postgres-transfer-session';
import type { TransferSession } from '@/server/db/transfer/transfer-session';
import { defaultServerData } from './default-data';
import type { CliEnvironment } from './env';

export interface LocationOptions {
  /** `--data` */
  readonly data?: string | undefined;
  /** `--database-url-file` */
  readonly databaseUrlFile?: string | undefined;
}

export type CliLocations = ReturnType<typeof createCliLocations>;

/** Locates a command's server and database. */
export function createCliLocations(environment: CliEnvironment, projectDirectory: string) {
  /** The server's data directory. */
  function serverDirectory({ data }: LocationOptions): string {
    return join(resolve(data ?? environment.data ?? defaultServerData(projectDirectory)), 'server');
  }

  function databaseUrl({ databaseUrlFile }: LocationOptions): string | undefined {
    if (databaseUrlFile === undefined) return environment.databaseUrl;
    try {
      return readFileSync(databaseUrlFile, 'utf8').trim();
    } catch (cause) {
      throw new AppError('NOT_FOUND', `${databaseUrlFile} cannot be read: ${messageOf(cause)}.`, {
        cause,
      });
    }
  }

  return {
    serverDirectory,
    databaseUrl,

    /** @throws {AppError} INVALID if no PostgreSQL URL is configured */
    neededUrl(options: LocationOptions): string {
      const url = databaseUrl(options);
      if (url !== undefined) return url;
      throw new AppError(
        'INVALID',
        'No PostgreSQL connection string. Use --database-url-file, or set DATABASE_URL.',
      );
    },

    /**
     * Runs with exclusive access to the embedded database's directory.
     * @throws {AppError} CONFLICT naming the process that holds it; FORBIDDEN for another OS user
     */
    async withDirectory<Result>(
      options: LocationOptions,
      work: (directory: string) => Promise<Result>,
    ): Promise<Result> {
      const directory = resolveDataDirectory(join(serverDirectory(options), 'pg'));
      assertOwner(dirname(directory));
      const lock = await lockDirectory(directory);
      try {
        finishSwap(directory);
        return await work(directory);
      } finally {
        await lock.release();
      }
    },

    /** Opens the selected database for reading: PostgreSQL, or the embedded one exclusively. */
    async withDatabase<Result>(
      options: LocationOptions,
      work: (session: TransferSession) => Promise<Result>,
    ): Promise<Result> {
      const url = options.data === undefined ? databaseUrl(options) : undefined;
      if (url !== undefined) return await closing(await openPostgresTransfer(url), work);
      return await this.withDirectory(options, async (directory) => {
        if (inspectDataDirectory(directory) === 'missing') throw nothingThere(directory);
        return await closing(await openPgliteSession(directory), work);
      });
    },
  };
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

import { decodeInput } from '@/common/base/decode-text';
import { AppError } from '@/common/base/errors';
import { IMPORT_FILE_BYTES_MAX, IMPORT_TEXT_LENGTH_MAX, KUMA_COPY_ADVICE } from './import-limits';

/** By their first bytes. */
const OTHER_FILES: readonly (readonly [RegExp, string])[] = [
  [/^7\x7f.[\x82\x83]/, `is a write-ahead log, not the database. ${KUMA_COPY_ADVICE}`],
  [
    /^(?:\p{Cc}\x8b|PK\p{Cc}{2}|.{257}ustar *\p{Cc})/su,
    'is an archive. Extract it, and import the file in it.',
  ],
  [
    /^(?:\/\*M!.*\n)?-- (?:MariaDB|MySQL) dump|^PRAGMA foreign_keys/,
    'is an SQL dump. Import kuma.db itself, or see "Switch from Uptime Kuma" in the manual for MariaDB.',
  ],
];

const WITHOUT_HISTORY = `For Uptime Kuma, import a copy without the history: sqlite3 kuma.db "VACUUM INTO 'export.db'" && sqlite3 export.db 'DELETE FROM heartbeat; VACUUM'`;

/** @throws {AppError} INVALID with advice if the error is a failed allocation; otherwise the error */
export function explainAllocation(error: unknown, source: string): never {
  if (!(error instanceof RangeError)) throw error;
  throw new AppError('INVALID', `There is not enough memory to read ${source}. ${WITHOUT_HISTORY}`);
}

/** @throws {AppError} INVALID, before the file is read into memory */
export function requireImportSize(sizeBytes: number, source: string): void {
  if (sizeBytes <= IMPORT_FILE_BYTES_MAX) return;
  throw new AppError('INVALID', `${source} exceeds the limit of 1 GiB. ${WITHOUT_HISTORY}`);
}

/**
 * The text that `monitors.import` needs for a file. Of a database, only the configuration is sent.
 * @param isComplete the caller has checked that no write-ahead log belongs to the file
 * @throws {AppError} INVALID for a file that cannot be imported
 */
export async function importText(
  bytes: Uint8Array,
  source: string,
  isComplete = false,
): Promise<string> {
  const start = String.fromCharCode(...bytes.subarray(0, 300));
  const [, problem] = OTHER_FILES.find(([mark]) => mark.test(start)) ?? [];
  if (problem !== undefined) throw new AppError('INVALID', `${source} ${problem}`);
  const isDatabase = start.startsWith('SQLite format 3\0');
  if (!isDatabase && /\.(?:db|sqlite3?)$/i.test(source))
    throw new AppError(
      'INVALID',
      `${source} is not an SQLite database, or is damaged. If Kuma uses MariaDB, see "Switch from Uptime Kuma" in the manual.`,
    );
  const tooLong = new AppError('INVALID', `${source} holds more than 7 MB of monitors. Split it.`);
  if (!isDatabase && bytes.length > 2 * IMPORT_TEXT_LENGTH_MAX) throw tooLong;
  const text = isDatabase
    ? await (await import('./kuma-database'))
        .readKumaDatabase(bytes, source, isComplete)
        .catch((error: unknown) => explainAllocation(error, source))
    : decodeInput(bytes, source);
  if (text.length > IMPORT_TEXT_LENGTH_MAX) throw tooLong;
  return text;
}

import { parseJson } from '@/common/base/json';
import type { BackupHeader, TableDigest } from './backup-format';
import { readBackup } from './read-backup';

/** The contents of a verified backup. */
export interface BackupContent {
  readonly header: BackupHeader;
  readonly tables: ReadonlyMap<string, TableDigest>;
  readonly rows: number;
  /** The names of its key files. */
  readonly files: readonly string[];
  /** The names of its dashboard files. */
  readonly dashboards: readonly string[];
  /** The dashboards in its database, named like files. */
  readonly storedDashboards: readonly string[];
}

/**
 * Reads a whole backup and verifies every digest.
 * @throws {AppError} INVALID with the reason; NOT_FOUND for a missing file
 */
export async function checkBackup(
  path: string,
  onRows: (table: string, rows: number) => void = () => undefined,
): Promise<BackupContent> {
  let header: BackupHeader | undefined;
  const tables = new Map<string, TableDigest>();
  const names: Record<'keys' | 'dashboards', string[]> = { keys: [], dashboards: [] };
  const storedDashboards: string[] = [];
  let rows = 0;
  let table = '';
  for await (const piece of readBackup(path)) {
    if (piece.kind === 'opsbro-backup') header = piece;
    if (piece.kind === 'table') table = piece.table.name;
    if (piece.kind === 'file') names[piece.folder].push(piece.name);
    if (piece.kind === 'rows') {
      rows += piece.lines.length;
      storedDashboards.push(...dashboardsIn(table, piece.lines));
      onRows(table, rows);
    }
    if (piece.kind === 'table-end') {
      tables.set(piece.name, { rows: piece.rows, sha256: piece.sha256 });
    }
  }
  if (header === undefined) throw new Error('the backup has no header');
  return {
    header,
    tables,
    rows,
    files: names.keys,
    dashboards: names.dashboards,
    storedDashboards,
  };
}

/** The name is the first column. Damaged rows are reported by the table's digest. */
function dashboardsIn(table: string, lines: readonly string[]): string[] {
  if (table !== 'Dashboard') return [];
  return lines
    .map(parseJson)
    .filter(Array.isArray)
    .map(([name]) => `${name}.yaml`);
}

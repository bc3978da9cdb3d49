export type Cell = string | number | null;

/** RFC 4180 CSV. Unknown values are empty. */
export function asCsv(rows: readonly (readonly Cell[])[]): string {
  return rows.map((cells) => `${cells.map(csvCell).join(',')}\r\n`).join('');
}

/** Escapes text that a spreadsheet would treat as a formula (CWE-1236). */
export function csvCell(cell: Cell): string {
  if (typeof cell !== 'string') return cell === null ? '' : String(cell);
  const text = /^[=+\-@\t\r]/.test(cell) ? `'${cell}` : cell;
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

export const BYTE_ORDER_MARK = '\ufeff';

/**
 * Excel reads a file without a byte order mark in a legacy encoding. ASCII needs none, so scripts
 * that read it see only their columns.
 */
export function forSpreadsheet(csv: string): string {
  return /\P{ASCII}/u.test(csv) ? BYTE_ORDER_MARK + csv : csv;
}

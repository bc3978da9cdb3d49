export const IMPORT_FILE_BYTES_MAX = 1_024 ** 3;
/** What fits into one request. */
export const IMPORT_TEXT_LENGTH_MAX = 7_000_000;

export const KUMA_COPY_ADVICE = `Stop Kuma first, or make a complete copy with: sqlite3 kuma.db "VACUUM INTO 'export.db'"`;

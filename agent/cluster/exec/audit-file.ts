import { appendFileSync, renameSync, statSync } from 'node:fs';

const BYTES_MAX = 8 * 2 ** 20;

/** Appends one JSON line durably. The previous 8 MiB are kept in `<path>.1`. */
export function appendAudit(path: string, record: object): void {
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (size > BYTES_MAX) renameSync(path, `${path}.1`);
  appendFileSync(path, `${JSON.stringify(record)}\n`, { mode: 0o600, flush: true });
}

export interface Release {
  readonly name: string;
  /** The directory's creation time, which no edit changes. Zero if the file system has none. */
  readonly createdNs: bigint;
}

/** `app-1.10.2-rc1`, `v7` or `20270105120000`, but not a commit hash. */
const VERSION = /^(\D*)(?:(\d+(?:\.\d+)+).*|(\d+(?:[_-]\d+)*))$/s;

/**
 * Whether a release was created later than another, and has no lower version. A rollback may create
 * an old release again, which must not displace its successors.
 */
export function isNewer(one: Release, other: Release): boolean {
  const order = compareVersions(one.name, other.name);
  return one.createdNs === other.createdNs
    ? order > 0
    : one.createdNs > other.createdNs && order >= 0;
}

/** @returns zero unless both names are versions with the same prefix */
function compareVersions(one: string, other: string): number {
  const [a, b] = [VERSION.exec(one), VERSION.exec(other)];
  if (a === null || b === null || a[1] !== b[1]) return 0;
  return (a[2] ?? a[3] ?? '').localeCompare(b[2] ?? b[3] ?? '', 'en', { numeric: true });
}

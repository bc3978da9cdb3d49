import type { SnapshotEntries, SnapshotPart } from './node-snapshot';

/** The parts of a snapshot that can explain a problem. Of `node`, only the kernel is compared. */
export const HOST_PARTS = [
  'node',
  'parameters',
  'files',
  'packages',
] as const satisfies SnapshotPart[];
export type HostPart = (typeof HOST_PARTS)[number];

/** A recorded change of a package, file hash, parameter or the kernel. Null means absent. */
export interface HostChange {
  readonly part: HostPart;
  readonly key: string;
  readonly from: string | null;
  readonly to: string | null;
  /** When it was recorded: up to `RECORDING_DELAY_MS` after it happened. */
  readonly atMs: number;
}

export interface HostChanges {
  /** Newest first; at most 50. */
  readonly changes: readonly HostChange[];
  readonly total: number;
}

/** A value that only one node has. Null means absent. */
export interface PeerDifference {
  readonly part: HostPart;
  readonly key: string;
  readonly value: string | null;
  /** The value of most peers. */
  readonly peerValue: string | null;
  /** When the value last changed on the node; null if not within the last week. */
  readonly changedMs: number | null;
  /** The same for a peer that has `peerValue`. */
  readonly peerChangedMs: number | null;
}

export interface PeerComparison {
  /** The role or group that the node shares with its peers. */
  readonly shared: { readonly kind: 'role' | 'group'; readonly name: string };
  readonly peers: readonly { readonly id: string; readonly name: string }[];
  /** Recent changes first; at most 50. */
  readonly differences: readonly PeerDifference[];
  readonly total: number;
}

/** A collector's interval, a report and a round of the snapshot recorder. */
export const RECORDING_DELAY_MS = 150_000;

/** Reduces a part to the values that mean the same on every host. */
export function comparable(part: HostPart, entries: SnapshotEntries): SnapshotEntries {
  if (part === 'node') return new Map([...entries].filter(([key]) => key === 'kernel'));
  if (part !== 'parameters') return entries;
  // `90 (global, overrides core 85)`: the level that set a value does not matter.
  const lineage = / \((?:core|global|zone|local)\b.*$/s;
  return new Map([...entries].map(([key, text]) => [key, text.replace(lineage, '')]));
}

/**
 * The keys whose value no peer has, while most peers agree on another. This omits values that
 * differ everywhere, such as the hash of /etc/hostname.
 * @param peers an empty snapshot has not been reported, and is ignored
 */
export function oddValues(
  own: SnapshotEntries,
  peers: readonly SnapshotEntries[],
): Pick<PeerDifference, 'key' | 'value' | 'peerValue'>[] {
  const known = peers.filter(({ size }) => size > 0);
  if (own.size === 0 || known.length < 2) return [];
  const keys = new Set([own, ...known].flatMap((entries) => [...entries.keys()]));
  return [...keys].flatMap((key) => {
    const value = own.get(key) ?? null;
    const values = known.map((entries) => entries.get(key) ?? null);
    if (values.includes(value)) return [];
    const peerValue = values.find(
      (one) => values.filter((other) => other === one).length > values.length / 2,
    );
    return peerValue === undefined ? [] : [{ key, value, peerValue }];
  });
}

import { z } from 'zod';
import { moment } from '@/common/base/moment';
import { nodeRef } from '@/common/base/node-ref';

/**
 * Node snapshot categories. Each maps keys to text, such as `disk_warning` to `85 (core)`. Only
 * changes from the previous snapshot are stored.
 */
export const SNAPSHOT_PARTS = [
  'node',
  'groups',
  'checks',
  'rules',
  'packs',
  'parameters',
  'packages',
  'files',
  'facts',
] as const;
export type SnapshotPart = (typeof SNAPSHOT_PARTS)[number];

/** A snapshot part at one time. */
export type SnapshotEntries = ReadonlyMap<string, string>;

/** Null marks a deleted key. */
export type SnapshotChanges = Readonly<Record<string, string | null>>;

export const SNAPSHOT_RETENTION_MS = 400 * 86_400_000;

/** A node at the current or a past time. */
export const nodeMoment = z.strictObject({
  nodeId: nodeRef,
  atMs: moment.optional(),
});

export type NodeMoment = z.infer<typeof nodeMoment>;

/** A key that differs between two snapshots; null where it is absent. */
export interface Difference {
  readonly key: string;
  readonly left: string | null;
  readonly right: string | null;
}

export interface PartDifference {
  readonly part: SnapshotPart;
  /** Sorted by key and truncated if long. */
  readonly differences: readonly Difference[];
  readonly total: number;
  /** Number of identical keys. */
  readonly same: number;
  /** Whether each side has data for this category. */
  readonly isKnown: readonly [left: boolean, right: boolean];
}

const DIFFERENCES_MAX = 500;

/** @returns the changes that turn `before` into `after` */
export function changesBetween(before: SnapshotEntries, after: SnapshotEntries): SnapshotChanges {
  const changes: Record<string, string | null> = Object.create(null);
  for (const [key, text] of after) if (before.get(key) !== text) changes[key] = text;
  for (const key of before.keys()) if (!after.has(key)) changes[key] = null;
  return changes;
}

/** Applies changes in order, oldest first. */
export function entriesOf(changes: Iterable<SnapshotChanges>): SnapshotEntries {
  const entries = new Map<string, string>();
  for (const one of changes) {
    for (const [key, text] of Object.entries(one)) {
      if (text === null) entries.delete(key);
      else entries.set(key, text);
    }
  }
  return entries;
}

/** Differences between two snapshots, by key. */
export function differenceOf(
  part: SnapshotPart,
  left: SnapshotEntries | undefined,
  right: SnapshotEntries | undefined,
): PartDifference {
  const changes = changesBetween(left ?? new Map(), right ?? new Map());
  const keys = Object.keys(changes).sort();
  const ofLeft = keys.filter((key) => left?.has(key)).length;
  return {
    part,
    differences: keys.slice(0, DIFFERENCES_MAX).map((key) => {
      return { key, left: left?.get(key) ?? null, right: right?.get(key) ?? null };
    }),
    total: keys.length,
    same: (left?.size ?? 0) - ofLeft,
    isKnown: [left !== undefined, right !== undefined],
  };
}

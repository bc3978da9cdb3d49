import {
  comparable,
  HOST_PARTS,
  type HostChange,
  type HostChanges,
  type HostPart,
  RECORDING_DELAY_MS,
} from '@/common/fleet/host-difference';
import { changesBetween, type SnapshotEntries } from '@/common/fleet/node-snapshot';
import type { Sql } from '@/server/db/database';
import { PRESENT } from './snapshot-source-queries';
import { findVersions, type Version } from './snapshot-store';

const BEFORE_MS = 30 * 60_000;
export const DIFFERENCES_MAX = 50;

export type HostParts = ReadonlyMap<string, SnapshotEntries>;

/** The current parts that can explain a problem, by node. */
export async function presentHosts(
  sql: Sql,
  nodeIds: readonly string[],
): Promise<ReadonlyMap<string, HostParts>> {
  const hosts = new Map(nodeIds.map((id) => [id, new Map<string, SnapshotEntries>()]));
  for (const source of ['node', 'packs', 'lists'] as const)
    for (const [id, parts] of await PRESENT[source](sql, nodeIds))
      for (const [part, entries] of parts) hosts.get(id)?.set(part, entries);
  return hosts;
}

/** Which files and parameters are reported depends on the agent's version. */
export function dependsOnAgent(part: HostPart, one: string | null, other: string | null): boolean {
  return (part === 'files' || part === 'parameters') && (one === null || other === null);
}

interface Period {
  readonly fromMs: number;
  readonly toMs: number;
  /** The state at `toMs`, if it may not have been recorded yet. */
  readonly present?: HostParts | undefined;
  /** Omits deployed parameters, whose revision says who changed what. */
  readonly isLocalOnly?: boolean;
}

/** A node's changes in a period, oldest first within each part. */
export async function changesOfHost(
  sql: Sql,
  nodeId: string,
  { fromMs, toMs, present, isLocalOnly = false }: Period,
): Promise<HostChange[]> {
  const versionsOf = async (part: HostPart): Promise<Version[]> => {
    const stored = await findVersions(sql, { nodeId, part, fromMs, toMs });
    const entries = present?.get(part);
    // An empty part was not reported. It does not mean that everything was removed.
    return [...stored, ...(entries ? [{ atMs: toMs, entries }] : [])].filter(
      (one) => one.entries.size > 0,
    );
  };
  const upgradesMs = stepsOf(await versionsOf('node'), (entries) => entries).flatMap(
    ({ key, atMs }) => (key === 'agentVersion' ? atMs : []),
  );
  const isUpgrade = ({ part, from, to, atMs }: HostChange): boolean =>
    dependsOnAgent(part, from, to) &&
    upgradesMs.some((upgradeMs) => Math.abs(atMs - upgradeMs) <= RECORDING_DELAY_MS);
  const changes: HostChange[][] = [];
  for (const part of HOST_PARTS) {
    // A new node's first snapshots have no kernel yet.
    const versions = (await versionsOf(part)).filter(
      ({ entries }) => part !== 'node' || entries.has('kernel'),
    );
    const steps = stepsOf(versions, (entries) => comparable(part, entries)).filter(
      ({ key }) =>
        part !== 'parameters' ||
        !isLocalOnly ||
        versions.some(({ entries }) => entries.get(key)?.includes(' (local')),
    );
    changes.push(steps.map((step) => ({ part, ...step })).filter((one) => !isUpgrade(one)));
  }
  return changes.flat();
}

function stepsOf(
  versions: readonly Version[],
  reduce: (entries: SnapshotEntries) => SnapshotEntries,
): Omit<HostChange, 'part'>[] {
  const reduced = versions.map(({ entries }) => reduce(entries));
  return versions.flatMap(({ atMs }, index) => {
    const [before, after] = [reduced[index - 1], reduced[index]];
    if (before === undefined || after === undefined) return [];
    return Object.entries(changesBetween(before, after)).map(([key, to]) => {
      return { key, from: before.get(key) ?? null, to, atMs };
    });
  });
}

/** The changes of the 30 minutes before a problem's start that were not undone by then. */
export async function changesBefore(
  sql: Sql,
  nodeId: string,
  { startMs, nowMs }: { readonly startMs: number; readonly nowMs: number },
): Promise<HostChanges> {
  const toMs = Math.min(nowMs, startMs + RECORDING_DELAY_MS);
  const present = toMs === nowMs ? (await presentHosts(sql, [nodeId])).get(nodeId) : undefined;
  const all = await changesOfHost(sql, nodeId, {
    fromMs: startMs - BEFORE_MS,
    toMs,
    present,
    isLocalOnly: true,
  });
  const net = new Map<string, HostChange>();
  for (const change of all) {
    const id = `${change.part} ${change.key}`;
    const earlier = net.get(id);
    const isInEffect = earlier !== undefined && earlier.from !== earlier.to;
    // A further change after the start is a response to the problem.
    if (isInEffect && change.atMs > startMs) continue;
    net.set(id, { ...change, from: earlier === undefined ? change.from : earlier.from });
  }
  const changes = [...net.values()]
    .filter(({ from, to }) => from !== to)
    .sort((one, other) => other.atMs - one.atMs);
  return { changes: changes.slice(0, DIFFERENCES_MAX), total: changes.length };
}

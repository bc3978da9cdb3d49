import type { PastNode, PastStanding } from '@/common/admin/history-view';
import { type CheckCounts, NO_CHECKS, PROBLEM_STATES } from '@/common/base/check-counts';
import { CHECK_STATES } from '@/common/base/check-state';
import type { SnapshotEntries } from '@/common/fleet/node-snapshot';
import type { Sql } from '@/server/db/database';
import { findStatusesAt } from '@/server/fleet/nodes/node-event-store';
import { findSnapshots } from './snapshot-store';

const NOTHING: SnapshotEntries = new Map();

/** All nodes at a past time, most urgent first. */
export async function nodesAt(sql: Sql, atMs: number): Promise<readonly PastNode[]> {
  const nodes = await findSnapshots(sql, 'node', atMs);
  const groups = await findSnapshots(sql, 'groups', atMs);
  const checks = await findSnapshots(sql, 'checks', atMs);
  const statuses = await findStatusesAt(sql, atMs);
  const found = [...nodes].map(([id, { entries }]): PastNode => {
    return {
      id,
      name: entries.get('name') ?? id,
      zone: entries.get('zone') ?? '',
      os: entries.get('os') ?? '',
      agentVersion: entries.get('agentVersion') ?? '',
      groups: [...(groups.get(id)?.entries.keys() ?? [])].sort(),
      standing: statuses.get(id) ?? statusOf(entries.get('admission')),
      checks: countsOf(checks.get(id)?.entries ?? NOTHING),
    };
  });
  return found.sort((one, other) => byNeed(one, other) || one.name.localeCompare(other.name));
}

function statusOf(admission: string | undefined): PastStanding {
  if (admission === 'quarantined' || admission === 'revoked') return admission;
  return admission === 'pending' ? 'waiting' : 'pending';
}

function countsOf(states: SnapshotEntries): CheckCounts {
  const counts = { ...NO_CHECKS };
  for (const text of states.values()) {
    const state = CHECK_STATES.find((one) => one === text);
    if (state !== undefined) counts[state] += 1;
  }
  return counts;
}

const SILENT: readonly PastStanding[] = ['down', 'stale', 'unreporting'];

function byNeed(one: PastNode, other: PastNode): number {
  const silence = Number(SILENT.includes(other.standing)) - Number(SILENT.includes(one.standing));
  if (silence !== 0) return silence;
  for (const state of PROBLEM_STATES) {
    const more = other.checks[state] - one.checks[state];
    if (more !== 0) return more;
  }
  return 0;
}

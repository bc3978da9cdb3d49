import { DEVICE_STALE_AFTER_MS, STALE_AFTER_MS } from '@/common/fleet/node';

/** A condition on "Node" that excludes SNMP devices. */
export const HAS_AGENT = '"deviceState" IS NULL';

/** SQL equivalents of the node state and status rules in common/fleet/node.ts. */
interface StatusParts {
  /** The node table's alias; omit it if there is only one table. */
  readonly node?: string | undefined;
  /** The SQL parameter that holds the staleness cutoff. */
  readonly staleBefore: string;
}

/** SQL that evaluates to the node's status. */
export function statusSql({ node, staleBefore }: StatusParts): string {
  const row = columnsOf(node);
  return `CASE WHEN ${row.admission} = 'pending' THEN 'waiting'
               WHEN ${row.admission} <> 'active' THEN ${row.admission}
               WHEN ${row.deviceState} IS NOT NULL THEN ${deviceStateSql({ node, staleBefore })}
               WHEN ${row.lastReportAt} IS NULL THEN 'pending'
               WHEN ${isGone('dead', node)} THEN 'down'
               WHEN ${isGone('left', node)} THEN 'left'
               WHEN ${row.lastReportAt} >= ${staleBefore} THEN 'live'
               WHEN ${row.peerState} = 'alive' THEN 'unreporting' ELSE 'stale' END`;
}

/** Whether it is live: never null. */
export function isLiveSql({ node, staleBefore }: StatusParts): string {
  const row = columnsOf(node);
  return `(${row.admission} = 'active'
    AND coalesce(${deviceStateSql({ node, staleBefore })} = 'live', ${row.lastReportAt} >= ${staleBefore}, false)
    AND NOT ${isGone('dead', node)} AND NOT ${isGone('left', node)})`;
}

/** The status for availability. Nothing is known about a device that is not being polled. */
export function recordedStatusSql(parts: StatusParts): string {
  return `CASE WHEN ${deviceStateSql(parts)} = 'stale' THEN 'unwatched' ELSE ${statusSql(parts)} END`;
}

/** Null for a node with an agent. */
function deviceStateSql({ node, staleBefore }: StatusParts): string {
  const { deviceState, lastReportAt } = columnsOf(node);
  const extraMs = DEVICE_STALE_AFTER_MS - STALE_AFTER_MS;
  return `(CASE WHEN ${deviceState} = 'live' AND ${lastReportAt} + interval '${extraMs} ms' < ${staleBefore}
    THEN 'stale' ELSE ${deviceState} END)`;
}

/** Whether peers confirmed this state and the node has not reported since. Never null. */
export function isGone(state: 'dead' | 'left', node?: string): string {
  const row = columnsOf(node);
  return `(${row.peerState} = '${state}'
    AND coalesce(${row.peerConfirmedAt} >= ${row.lastReportAt}, false))`;
}

/** The columns that `signsOf` needs. */
export function statusColumns(node: string): string {
  return Object.values(columnsOf(node)).join(', ');
}

function columnsOf(node: string | undefined) {
  const of = (column: string) => (node === undefined ? column : `${node}.${column}`);
  return {
    admission: of('admission'),
    lastReportAt: of('"lastReportAt"'),
    deviceState: of('"deviceState"'),
    peerState: of('"peerState"'),
    peerConfirmedAt: of('"peerConfirmedAt"'),
  };
}

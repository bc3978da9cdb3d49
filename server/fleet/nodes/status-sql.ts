/** SQL equivalents of the node state and status rules in common/fleet/node.ts. */
interface StatusParts {
  /** The node table's alias; omit it if there is only one table. */
  readonly node?: string;
  /** The SQL parameter that holds the staleness cutoff. */
  readonly staleBefore: string;
}

/** SQL that evaluates to the node's status. */
export function statusSql({ node, staleBefore }: StatusParts): string {
  const row = columnsOf(node);
  return `CASE WHEN ${row.admission} = 'pending' THEN 'waiting'
               WHEN ${row.admission} <> 'active' THEN ${row.admission}
               WHEN ${row.lastReportAt} IS NULL THEN 'pending'
               WHEN ${isGone('dead', node)} THEN 'down'
               WHEN ${isGone('left', node)} THEN 'left'
               WHEN ${row.lastReportAt} >= ${staleBefore} THEN 'live'
               WHEN ${row.peerState} = 'alive' THEN 'unreporting' ELSE 'stale' END`;
}

/** Whether it is live: never null. */
export function isLiveSql({ node, staleBefore }: StatusParts): string {
  const row = columnsOf(node);
  return `(${row.admission} = 'active' AND coalesce(${row.lastReportAt} >= ${staleBefore}, false)
    AND NOT ${isGone('dead', node)} AND NOT ${isGone('left', node)})`;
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
    peerState: of('"peerState"'),
    peerConfirmedAt: of('"peerConfirmedAt"'),
  };
}

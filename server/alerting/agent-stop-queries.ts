import type { Condition } from '@/common/alerting/alert';
import { AGENT_REFUSED_TEXT, HOST_SHUTDOWN, isOnlyAgentDown } from '@/common/fleet/agent-stop';
import type { SuspicionReport } from '@/common/fleet/member';
import type { Sql } from '@/server/db/database';

interface LastSigns {
  readonly id: string;
  /** The agent's own stop event, unless it has started since. */
  readonly stop: string | null;
  readonly suspicions: readonly SuspicionReport[] | null;
}

/** Distinguishes stopped agents from hosts that are down, by their last event or peers' probes. */
export async function withStopReasons(
  sql: Sql,
  conditions: readonly Condition[],
): Promise<readonly Condition[]> {
  const ids = conditions.flatMap(({ severity, nodeId }) =>
    severity === 'ok' ? [] : (nodeId ?? []),
  );
  if (ids.length === 0) return conditions;
  const { rows } = await sql.query<LastSigns>(
    `SELECT node.id,
       (SELECT CASE WHEN kind = 'agent-stopped' THEN text END FROM "TimelineEntry" entry
        WHERE entry."nodeId" = node.id AND kind IN ('agent-started', 'agent-stopped')
          AND at > node."lastReportAt" - interval '1 minute'
        ORDER BY at DESC, entry.id DESC LIMIT 1) AS stop,
       (SELECT accusations FROM "MemberEvent" event
        WHERE "subjectId" = node.id AND node."peerState" = 'dead' AND accusations <> '[]'
          AND at > node."lastReportAt" - interval '5 seconds'
        ORDER BY event.id DESC LIMIT 1) AS suspicions
     FROM "Node" node WHERE node.id = ANY($1::text[])`,
    [ids],
  );
  const reasons = new Map(rows.map((row) => [row.id, reasonOf(row)]));
  return conditions.map((condition) => ({ ...condition, ...reasons.get(condition.nodeId ?? '') }));
}

function reasonOf({ stop, suspicions }: LastSigns): Partial<Condition> {
  if (stop?.endsWith(HOST_SHUTDOWN)) return { text: 'the host was shut down or is rebooting' };
  if (stop !== null) return { isAgentStopped: true, text: `${stop}; the host is not monitored` };
  return isOnlyAgentDown(suspicions ?? [])
    ? { isAgentStopped: true, text: AGENT_REFUSED_TEXT }
    : {};
}

import type { Condition } from '@/common/alerting/alert';
import { AGENT_REFUSED_TEXT, HOST_SHUTDOWN, isOnlyAgentDown } from '@/common/fleet/agent-stop';
import type { SuspicionReport } from '@/common/fleet/member';
import { namesText } from '@/common/patching/patch-gaps';
import type { Sql } from '@/server/db/database';
import type { FrozenAgents } from './frozen-agents';

interface LastSigns {
  readonly id: string;
  readonly address: string | null;
  /** The agent's own stop event, unless it has started since. */
  readonly stop: string | null;
  readonly suspicions: readonly SuspicionReport[] | null;
  /** The devices that it polled last, or that have had no poller since it stopped. */
  readonly devices: readonly string[];
}

/** Distinguishes stopped agents from hosts that are down, by their last event or peers' probes. */
export async function withStopReasons(
  sql: Sql,
  conditions: readonly Condition[],
  frozen?: FrozenAgents,
): Promise<readonly Condition[]> {
  const ids = conditions.flatMap(({ severity, nodeId }) =>
    severity === 'ok' ? [] : (nodeId ?? []),
  );
  frozen?.keepOnly(ids);
  if (ids.length === 0) return conditions;
  const { rows } = await sql.query<LastSigns>(
    `SELECT node.id, node."gossipAddresses"[1] AS address,
       (SELECT CASE WHEN kind = 'agent-stopped' THEN text END FROM "TimelineEntry" entry
        WHERE entry."nodeId" = node.id AND kind IN ('agent-started', 'agent-stopped')
          AND at > node."lastReportAt" - interval '1 minute'
        ORDER BY at DESC, entry.id DESC LIMIT 1) AS stop,
       (SELECT accusations FROM "MemberEvent" event
        WHERE "subjectId" = node.id AND node."peerState" = 'dead' AND accusations <> '[]'
          AND at > node."lastReportAt" - interval '5 seconds'
        ORDER BY event.id DESC LIMIT 1) AS suspicions,
       ARRAY(SELECT polled.name FROM "Device" device JOIN "Node" polled ON polled.id = device."nodeId"
        WHERE polled.admission = 'active' AND polled.id <> node.id AND (device."polledBy" = node.name
          OR device."polledBy" = '' AND device.error <> ''
            AND node.id NOT IN (SELECT "nodeId" FROM "Device")
            AND polled."lastReportAt" - node."lastReportAt" BETWEEN '-2 minutes' AND '2 minutes')
        ORDER BY polled.name) AS devices
     FROM "Node" node WHERE node.id = ANY($1::text[])`,
    [ids],
  );
  const signs = new Map(rows.map((row) => [row.id, row]));
  return conditions.map((condition) => {
    const own = signs.get(condition.nodeId ?? '');
    if (own === undefined) return condition;
    const stopped = { ...condition, ...reasonOf(own, frozen) };
    if (own.devices.length === 0) return stopped;
    return {
      ...stopped,
      text: `${stopped.text}; devices no longer polled: ${namesText(own.devices)}`,
    };
  });
}

function reasonOf(
  { id, address, stop, suspicions }: LastSigns,
  frozen?: FrozenAgents,
): Partial<Condition> {
  if (stop?.endsWith(HOST_SHUTDOWN)) return { text: 'the host was shut down or is rebooting' };
  if (stop !== null) return { isAgentStopped: true, text: `${stop}; the host is not monitored` };
  if (isOnlyAgentDown(suspicions ?? [])) return { isAgentStopped: true, text: AGENT_REFUSED_TEXT };
  const peerId = suspicions?.[0]?.accuser;
  if (!address || !peerId || !frozen?.isFrozen(id, address, peerId)) return {};
  const text =
    'the agent does not respond, but its host accepts connections: the agent is frozen, or the host is overloaded';
  return { isAgentStopped: true, text };
}

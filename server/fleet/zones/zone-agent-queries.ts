import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { ModulesApplied } from '@/common/protocol/zone-config';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { HAS_AGENT, isLiveSql } from '../nodes/status-sql';

/** An active agent, and what it last reported about its zone's switches. */
export interface ZoneAgent {
  readonly id: string;
  readonly name: string;
  /** The assigned zone. */
  readonly zone: string;
  readonly isLive: boolean;
  /** It lacks the capability `zone-modules`. */
  readonly isTooOld: boolean;
  /** Null before its first session. */
  readonly capabilities: readonly string[] | null;
  readonly applied: ModulesApplied | null;
}

/** The agents of all zones, oldest first. */
export async function listZoneAgents(sql: Sql, nowMs: number): Promise<readonly ZoneAgent[]> {
  const { rows } = await sql.query<ZoneAgent>(
    `SELECT id, name, ${ZONE_OF_NODE} AS zone, ${isLiveSql({ staleBefore: '$1' })} AS "isLive",
       NOT coalesce(capabilities ? 'zone-modules', true) AS "isTooOld",
       capabilities, "zoneModules" AS applied
     FROM "Node" WHERE admission = 'active' AND ${HAS_AGENT} ORDER BY "enrolledAt", id`,
    [new Date(nowMs - STALE_AFTER_MS)],
  );
  return rows;
}

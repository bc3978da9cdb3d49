import type { Flapper, NoiseReport, NoisyCheck } from '@/common/alerting/incident';
import { DAY_MS, formatDuration } from '@/common/base/duration';
import type { Sql } from '@/server/db/database';

const ROWS_MAX = 20;
/** Problems shorter than this count as self-resolving. */
const SHORT_MS = 300_000;
/** A longer delay would report real problems too late. */
const SUGGESTED_DELAY_MS_MAX = 900_000;
/** Minimum occurrences for a recurring pattern. */
const RECURRENCES_MIN = 5;

/** The noisiest recent alerts, with suggestions for reducing them. */
export async function reportNoise(sql: Sql, days: number, nowMs: number): Promise<NoiseReport> {
  const sinceMs = nowMs - days * DAY_MS;
  const since = new Date(sinceMs);
  const { rows } = await sql.query<{ incidents: number; messages: number }>(
    `SELECT (SELECT count(*)::int4 FROM "AlertIncident" WHERE "openedAt" >= $1) AS incidents,
       (SELECT count(*)::int4 FROM "AlertDelivery"
        WHERE "createdAt" >= $1 AND state <> 'merged') AS messages`,
    [since],
  );
  const counts = rows[0] ?? { incidents: 0, messages: 0 };
  const [noisiest, flappers] = [
    await findNoisiest(sql, since, nowMs),
    await findFlappers(sql, since),
  ];
  return { sinceMs, ...counts, talkers: noisiest, flappers };
}

async function findNoisiest(sql: Sql, since: Date, nowMs: number): Promise<readonly NoisyCheck[]> {
  const { rows } = await sql.query<Omit<NoisyCheck, 'advice'>>(
    `WITH problem AS (
       SELECT member."incidentId", member."check", member."nodeId",
         extract(epoch FROM coalesce(incident."closedAt", $3) - incident."openedAt")::float8 * 1000
           AS "lastedMs"
       FROM "AlertMember" member JOIN "AlertIncident" incident ON incident.id = member."incidentId"
       WHERE incident."openedAt" >= $1
     ), incident AS (
       SELECT "check", "incidentId", max("lastedMs") AS "lastedMs" FROM problem GROUP BY 1, 2
     ), spread AS (
       SELECT "check", count(DISTINCT "nodeId")::int4 AS nodes FROM problem GROUP BY 1
     )
     SELECT nullif("check", '') AS "check", count(*)::int4 AS incidents, nodes,
       count(*) FILTER (WHERE "lastedMs" < $2)::int4 AS short,
       percentile_cont(0.5) WITHIN GROUP (ORDER BY "lastedMs")::float8 AS "medianMs"
     FROM incident JOIN spread USING ("check")
     GROUP BY "check", nodes ORDER BY incidents DESC, nodes DESC, 1 LIMIT ${ROWS_MAX}`,
    [since, SHORT_MS, new Date(nowMs)],
  );
  return rows.map((row) => ({ ...row, advice: adviceFor(row) }));
}

function adviceFor({ check, incidents, medianMs, short, nodes }: Omit<NoisyCheck, 'advice'>) {
  if (incidents < RECURRENCES_MIN) return '';
  const half = formatDuration(medianMs);
  if (check === null) {
    const isShort = short * 2 >= incidents;
    return isShort ? `half recover within ${half}: check their network and load` : '';
  }
  if (short * 2 >= incidents) {
    return `half of its alerts resolve within ${half}: add “for” or more attempts`;
  }
  return nodes === 1 ? 'always the same node: fix it or override its threshold' : '';
}

async function findFlappers(sql: Sql, since: Date): Promise<readonly Flapper[]> {
  const { rows } = await sql.query<Omit<Flapper, 'advice'> & { readonly mostMs: number | null }>(
    `WITH event AS (
       SELECT "nodeId", "check", "to", extract(epoch FROM
         lead(at) OVER (PARTITION BY "nodeId", "check" ORDER BY at, id) - at)::float8 * 1000 AS "lastedMs"
       FROM "CheckEvent" WHERE at >= $1 AND kind = 'state' AND item = ''
     )
     SELECT event."nodeId", node.name AS "nodeName", event."check", count(*)::int4 AS changes,
       coalesce(bool_or(now."isFlapping"), false) AS "isFlapping",
       percentile_disc(0.9) WITHIN GROUP (ORDER BY "lastedMs")
         FILTER (WHERE "to" NOT IN ('ok', 'pending')) AS "mostMs"
     FROM event JOIN "Node" node ON node.id = event."nodeId"
       LEFT JOIN "NodeCheck" now ON now."nodeId" = event."nodeId" AND now."check" = event."check"
     GROUP BY 1, 2, 3 HAVING count(*) >= ${RECURRENCES_MIN * 2}
     ORDER BY changes DESC, 2, 3 LIMIT ${ROWS_MAX}`,
    [since],
  );
  return rows.map(({ mostMs, ...row }) => ({ ...row, advice: adviceForFlapper(mostMs) }));
}

/** @param mostMs the 90th percentile of problem duration; null if none is resolved */
function adviceForFlapper(mostMs: number | null): string {
  if (mostMs === null) return '';
  const minutes = Math.floor(mostMs / 60_000) + 1;
  return mostMs < SUGGESTED_DELAY_MS_MAX
    ? `“for: ${minutes}m” would suppress 90 % of its alerts`
    : `its alerts last up to ${formatDuration(mostMs)}: fix the root cause`;
}

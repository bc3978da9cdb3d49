import {
  DETECTOR_STATES,
  type DetectorState,
  detectorDescriptor,
} from '@/common/monitoring/detection';
import type { GroupDetector } from '@/common/monitoring/group-view';
import type { Sql } from '@/server/db/database';
import { DOCUMENTS } from '@/server/db/document-sql';

/** Maximum distinct detectors shown per group. Nodes may define one at different pack levels. */
const DETECTORS_MAX = 50;

/**
 * The detectors that assign a group, with their fleet status. Different definitions with one name
 * are listed separately.
 */
export async function detectorsOf(sql: Sql, group: string): Promise<GroupDetector[]> {
  const named = await sql.query<{ key: string }>(GIVING, [group]);
  const keys = named.rows.map(({ key }) => key);
  const { rows } = await sql.query<Found>(DETECTORS, [group, keys, DETECTORS_MAX]);
  return rows.flatMap(detectorOf);
}

/** The definition without per-node fields. Its path depends on how the agent was installed. */
const DEFINITION = `(json - '{state,reason,gives,sinceMs,path}'::text[])`;

/** Nodes sampled for other detectors that could assign the group. Most have the same ones. */
const SAMPLED_NODES = 200;

/** Uses the members' rows, which is faster than reading their documents. */
const GIVING = `
  WITH alike AS MATERIALIZED (
    SELECT DISTINCT memberships FROM "Node" WHERE "memberOf" @> ARRAY[$1::text]
  )
  SELECT reported.detector AS key
  FROM alike, jsonb_to_recordset(memberships) AS reported("group" text, detector text)
  WHERE reported."group" = $1 AND reported.detector <> ''
  UNION
  SELECT key FROM ${DOCUMENTS} doc WHERE kind = 'detector' AND json -> 'groups' ? $1
    AND "nodeId" = ANY(ARRAY(SELECT id FROM "Node" ORDER BY id LIMIT ${SAMPLED_NODES}))`;

const DETECTORS = `
  SELECT ${DEFINITION} || jsonb_build_object('path', min(json ->> 'path')) AS definition,
    count(*) FILTER (WHERE json -> 'gives' ? $1)::int4 AS gives,
    ${DETECTOR_STATES.map((state) => `count(*) FILTER (WHERE json ->> 'state' = '${state}')::int4 AS "${state}"`).join(', ')}
  FROM (SELECT json FROM ${DOCUMENTS} doc WHERE kind = 'detector' AND key = ANY($2::text[]) OFFSET 0) doc
  GROUP BY ${DEFINITION} ORDER BY gives DESC, count(*) DESC, ${DEFINITION} LIMIT $3`;

type Found = Readonly<Record<DetectorState, number>> & {
  readonly definition: unknown;
  readonly gives: number;
};

const definitionForm = detectorDescriptor.omit({
  state: true,
  reason: true,
  gives: true,
  sinceMs: true,
});

/** Omits definitions in another version's format. */
function detectorOf({ definition, gives, ...counts }: Found): GroupDetector[] {
  const read = definitionForm.safeParse(definition);
  if (!read.success) return [];
  const states = DETECTOR_STATES.map((state) => [state, counts[state]]);
  return [{ ...read.data, gives, states: Object.fromEntries(states) as GroupDetector['states'] }];
}

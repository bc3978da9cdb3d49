import { MEMBER_STATES, type MemberState } from '@/common/fleet/member';
import type { Database, Sql } from '@/server/db/database';
import { HAS_AGENT, isLiveSql } from '../nodes/status-sql';

/** A node for which peers may have newer information than its last report. */
export interface SuspectedNode {
  readonly id: string;
  /** The last reported zone. Without gossip, the assigned zone or empty. */
  readonly zone: string;
  readonly lastReportMs: number;
  readonly state: MemberState | '';
  readonly confirmedMs: number | null;
}

/** A reporting node's view of another node. */
export interface Opinion {
  readonly subject: string;
  readonly witness: string;
  readonly zone: string;
  readonly state: MemberState;
  /** The zone in which the witness last saw the subject; null if it did not report it. */
  readonly subjectZone: string | null;
}

export type OpinionStore = ReturnType<typeof createOpinionStore>;

/** Stores what nodes report about each other. */
export function createOpinionStore(database: Database) {
  return {
    /**
     * Nodes that are stale since `silentSince`, doubted by a reporting peer, or have a recorded
     * verdict.
     */
    async doubted(silentSince: Date, staleBefore: Date): Promise<readonly SuspectedNode[]> {
      const { rows } = await database.query<SuspectedRow>(SUSPECTED, [staleBefore, silentSince]);
      return rows.map(({ lastReportAt, peerConfirmedAt, state, ...row }) => ({
        ...row,
        state: MEMBER_STATES.find((one) => one === state) ?? '',
        lastReportMs: lastReportAt.getTime(),
        confirmedMs: peerConfirmedAt?.getTime() ?? null,
      }));
    },

    /**
     * Reporting peers' views of the subjects: non-alive from member lists, alive from direct
     * contact.
     */
    async opinions(subjects: readonly string[], staleBefore: Date): Promise<readonly Opinion[]> {
      if (subjects.length === 0) return [];
      const { rows } = await database.query<Opinion>(OPINIONS, [staleBefore, [...subjects]]);
      return rows;
    },

    /** @returns false if the node has reported since the verdict */
    async note(sql: Sql, { id, lastReportMs }: SuspectedNode, found: Noted): Promise<boolean> {
      const { affected } = await sql.query(
        `UPDATE "Node" SET "peerState" = $2, "peerConfirmedAt" = $3
         WHERE id = $1 AND ($3::timestamptz IS NULL OR "lastReportAt" = $4)`,
        [id, found.state, found.confirmedAt, new Date(lastReportMs)],
      );
      return affected === 1;
    },
  };
}

export interface Noted {
  readonly state: MemberState | '';
  readonly confirmedAt: Date | null;
}

interface SuspectedRow extends Pick<SuspectedNode, 'id' | 'zone'> {
  readonly state: string;
  readonly lastReportAt: Date;
  readonly peerConfirmedAt: Date | null;
}

/** Member lists of reporting nodes. `$1` is the staleness cutoff. */
const LISTS = `SELECT doc."nodeId", doc.json
  FROM "NodeDocument" doc JOIN "Node" witness ON witness.id = doc."nodeId"
  WHERE doc.kind = 'membership' AND doc.key = '' AND doc.json ->> 'gossip' = 'on'
    AND ${isLiveSql({ node: 'witness', staleBefore: '$1' })}`;

/** The non-alive members of a list. */
const HELD = `jsonb_each(list.json -> 'states') AS reported(state, ids), jsonb_array_elements_text(reported.ids) AS id`;

const SUSPECTED = `WITH list AS MATERIALIZED (${LISTS}), gone AS (
    SELECT DISTINCT id FROM list, ${HELD}
  )
  SELECT node.id, coalesce(own.json ->> 'zone', node.zone) AS zone, node."lastReportAt",
    node."peerState" AS state, node."peerConfirmedAt"
  FROM "Node" node
  LEFT JOIN "NodeDocument" own
    ON own."nodeId" = node.id AND own.kind = 'membership' AND own.key = ''
  WHERE node.admission = 'active' AND ${HAS_AGENT} AND node."lastReportAt" IS NOT NULL
    AND (node."lastReportAt" < $2 OR node."peerState" <> '' OR node.id IN (SELECT id FROM gone))`;

const OPINIONS = `WITH list AS MATERIALIZED (${LISTS}), gone AS (
    SELECT id AS subject, list."nodeId" AS witness, list.json ->> 'zone' AS zone, state
    FROM list, ${HELD} WHERE id = ANY($2) AND id <> list."nodeId"
  ), placed AS MATERIALIZED (
    SELECT one ->> 'id' AS subject, list."nodeId" AS witness, one ->> 'zone' AS "subjectZone"
    FROM list, jsonb_array_elements(list.json -> 'gone') AS one
  )
  SELECT subject, witness, zone, state, "subjectZone" FROM gone
  LEFT JOIN placed USING (subject, witness)
  UNION ALL
  SELECT reached.id, list."nodeId", list.json ->> 'zone', 'alive', NULL
  FROM list JOIN "NodeDocument" trips
    ON trips."nodeId" = list."nodeId" AND trips.kind = 'round-trips' AND trips.key = '',
    jsonb_object_keys(trips.json -> 'ms') AS reached(id)
  WHERE reached.id = ANY($2) AND reached.id <> list."nodeId" AND NOT EXISTS (
    SELECT FROM gone WHERE gone.witness = list."nodeId" AND gone.subject = reached.id)`;

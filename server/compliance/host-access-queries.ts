import { grouped } from '@/common/base/grouped';
import type { RemovalNode, Removed } from '@/common/compliance/access/access-removal';
import type { AccessNode, FleetAccess } from '@/common/compliance/access/fleet-access';
import { ruleNote } from '@/common/compliance/compliance';
import { RESULTS_VALID_MS, RULE_STATUSES } from '@/common/compliance/compliance-view';
import type { ReportedRule } from '@/common/compliance/reported-rules';
import type { GapCause, HostAccount } from '@/common/fleet/host-account';
import { ALL_KEYS, readDocument } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';
import { HAS_AGENT } from '@/server/fleet/nodes/status-sql';
import { RULE_STATUS_SQL, rankOf } from './rule-status-sql';
import { timesOf } from './score-store';

/** A quarantined host still has its accounts, and confirms no removal. */
const IN_FLEET = `admission IN ('active', 'quarantined') AND ${HAS_AGENT}`;

const OLD_AGENT: GapCause = {
  gap: 'unreadable',
  text: 'this agent version does not ask sshd and sudo; upgrade it',
};

/** The last reported accounts of all nodes. Only admins may see them. */
export async function findFleetAccess(sql: Sql, nowMs: number): Promise<FleetAccess> {
  const { rows } = await sql.query<{ json: string; nodeIds: string[] }>(
    `SELECT json::text AS json, array_agg("nodeId" ORDER BY "nodeId") AS "nodeIds" FROM "NodeDocument"
     WHERE kind = 'account' AND key <> '${ALL_KEYS}'
       AND "nodeId" IN (SELECT id FROM "Node" WHERE ${IN_FLEET})
     GROUP BY key, json ORDER BY key, count(*) DESC, min("nodeId")`,
  );
  const accounts = rows.flatMap(({ json, nodeIds }) => {
    const account = readDocument('account', json);
    return account === undefined ? [] : [{ account, nodeIds }];
  });
  return { accounts, nodes: await findAccessNodes(sql, nowMs) };
}

interface StoredNode extends Omit<AccessNode, 'gaps' | 'causes'> {
  /** Null unless the collector works. */
  readonly summary: string | null;
  readonly count: number;
}

export async function findAccessNodes(sql: Sql, nowMs: number): Promise<AccessNode[]> {
  const { rows } = await sql.query<StoredNode>(
    `SELECT id, name, (admission = 'active' AND "lastReportAt" >= $1) IS TRUE AS "isReporting",
       (SELECT json::text FROM "NodeDocument" doc
        WHERE doc."nodeId" = node.id AND kind = 'account-summary' AND key = '' AND EXISTS (
          SELECT FROM "NodeCollector" source
          WHERE source."nodeId" = node.id AND collector = 'privileges' AND state = 'ok')) AS summary,
       (SELECT count(*)::int4 FROM "NodeDocument" doc
        WHERE doc."nodeId" = node.id AND kind = 'account' AND key <> '${ALL_KEYS}') AS count
     FROM "Node" node WHERE ${IN_FLEET} ORDER BY lower(name), id`,
    [new Date(nowMs - RESULTS_VALID_MS)],
  );
  return rows.map(({ summary, count, ...node }) => {
    const read = readDocument('account-summary', summary ?? '');
    if (read?.count !== count) return { ...node, gaps: ['not-reported'], causes: [] };
    if (read.causes !== undefined) return { ...node, gaps: read.gaps, causes: read.causes };
    return { ...node, gaps: [...new Set([...read.gaps, OLD_AGENT.gap])], causes: [OLD_AGENT] };
  });
}

/** By node ID, the accounts that have one of these names or keys. */
export async function findRemovedAccounts(
  sql: Sql,
  { accounts, fingerprints }: Removed,
): Promise<ReadonlyMap<string, readonly HostAccount[]>> {
  const { rows } = await sql.query<{ nodeId: string; json: string }>(
    `SELECT "nodeId", json::text AS json FROM "NodeDocument"
     WHERE kind = 'account' AND key <> '${ALL_KEYS}' AND (key = ANY($1::text[]) OR EXISTS (
       SELECT FROM unnest($2::text[]) fingerprint
       WHERE json -> 'keys' @> jsonb_build_array(jsonb_build_object('fingerprint', fingerprint))))
     ORDER BY key`,
    [accounts, fingerprints],
  );
  return new Map(
    Array.from(
      grouped(rows, ({ nodeId }) => nodeId),
      ([nodeId, own]) => [nodeId, own.flatMap(({ json }) => readDocument('account', json) ?? [])],
    ),
  );
}

export type RemovalResult = Pick<RemovalNode, 'status' | 'evidence'>;

/** The worst result of a rule file on each node that has it. */
export async function findRemovalResults(
  sql: Sql,
  rules: string,
  nowMs: number,
): Promise<ReadonlyMap<string, RemovalResult>> {
  const { rows } = await sql.query<{ nodeId: string; standing: string; item: ReportedRule | null }>(
    `SELECT DISTINCT ON ("nodeId") "nodeId", standing,
       (SELECT item FROM "NodeDocument" doc, jsonb_array_elements(doc.json -> 'rules') item
        WHERE standing <> 'compliant' AND doc."nodeId" = standing_rules."nodeId"
          AND kind = 'rules' AND key = $3 AND item ->> 'name' = rule LIMIT 1) AS item
     FROM ${RULE_STATUS_SQL} WHERE rules = $3 ORDER BY "nodeId", ${rankOf('standing')}`,
    [...timesOf(nowMs), rules],
  );
  return new Map(
    rows.map(({ nodeId, standing, item }) => {
      const status = RULE_STATUSES.find((one) => one === standing) ?? 'unknown';
      return [nodeId, { status, evidence: item && status !== 'no-report' ? ruleNote(item) : '' }];
    }),
  );
}

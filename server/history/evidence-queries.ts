import { grouped } from '@/common/base/grouped';
import { ruleNote } from '@/common/compliance/compliance';
import { RESULTS_VALID_MS } from '@/common/compliance/compliance-view';
import type { ReportedRule } from '@/common/compliance/reported-rules';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';
import { HAS_AGENT } from '@/server/fleet/nodes/status-sql';
import type { NodeResults } from './node-results';

export interface StoredNode extends Pick<NodeResults, 'id' | 'name' | 'admission' | 'groups'> {
  readonly enrolledAt: Date;
  readonly lastReportAt: Date | null;
}

/** The nodes with an agent that follow an ID. */
export async function findNodesAfter(
  sql: Sql,
  after: string,
  limit: number,
): Promise<readonly StoredNode[]> {
  const { rows } = await sql.query<StoredNode>(
    `SELECT id, name, admission, "memberOf" AS groups, "enrolledAt", "lastReportAt" FROM "Node"
     WHERE id > $1 AND ${HAS_AGENT} ORDER BY id LIMIT $2`,
    [after, limit],
  );
  return rows;
}

/** The rules that these nodes last reported. */
export async function findCurrentResults(
  sql: Sql,
  nodes: readonly StoredNode[],
  nowMs: number,
): Promise<NodeResults[]> {
  const { rows } = await sql.query<{ nodeId: string; rules: string; items: string }>(
    `SELECT "nodeId", key AS rules, (json -> 'rules')::text AS items FROM "NodeDocument"
     WHERE "nodeId" = ANY($1::text[]) AND kind = 'rules' AND key <> '${ALL_KEYS}' ORDER BY key`,
    [nodes.map(({ id }) => id)],
  );
  const files = grouped(rows, ({ nodeId }) => nodeId);
  return nodes.map(({ id, name, admission, groups, lastReportAt }) => {
    const lastReportMs = lastReportAt?.getTime() ?? null;
    const hasReported = lastReportMs !== null && lastReportMs >= nowMs - RESULTS_VALID_MS;
    const results = (files.get(id) ?? []).flatMap(({ rules, items }) =>
      (JSON.parse(items) as ReportedRule[]).map((item) => {
        const { name: rule, title = rule, state, sinceMs } = item;
        return { rules, rule, title, state, sinceMs, evidence: ruleNote(item) };
      }),
    );
    return { id, name, admission, groups, hasReported, lastReportMs, results };
  });
}

export interface LastEvent {
  readonly nodeId: string;
  readonly rules: string;
  readonly rule: string;
  readonly atMs: number;
  readonly to: string;
  readonly text: string;
}

/** The last stored event of each rule on these nodes, up to a time. */
export async function findLastEvents(
  sql: Sql,
  nodeIds: readonly string[],
  atMs: number,
): Promise<readonly LastEvent[]> {
  const { rows } = await sql.query<{ json: string }>(
    `SELECT coalesce(json_agg(last), '[]')::text AS json FROM (
       SELECT DISTINCT ON ("nodeId", rules, rule) "nodeId", rules, rule, "to", text,
         (extract(epoch FROM at) * 1000)::float8 AS "atMs"
       FROM "RuleEvent" WHERE "nodeId" = ANY($1::text[]) AND at <= $2
       ORDER BY "nodeId", rules, rule, at DESC, id DESC) last`,
    [nodeIds, new Date(atMs)],
  );
  return rows.flatMap(({ json }) => JSON.parse(json) as LastEvent[]);
}

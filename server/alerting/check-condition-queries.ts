import type { Condition } from '@/common/alerting/alert';
import { checkKey, checkSubjects, withOpenChecks } from '@/common/alerting/check-subjects';
import type { CheckTraits, ResultCodes } from '@/common/monitoring/check-traits';
import type { Sql } from '@/server/db/database';
import { checkDefinitionSql } from '@/server/db/document-sql';
import {
  checkState,
  codesFromColumns,
  type StatusColumns,
} from '@/server/monitoring/checks/check-columns';
import { LAST_PROBLEM } from '@/server/monitoring/checks/check-row';
import { placeOf, type WatchedNode } from '@/server/monitoring/watched-node-queries';

interface StoredState
  extends Pick<
    StatusColumns,
    'state' | 'since' | 'output' | 'isFlapping' | 'neverWorked' | 'items' | keyof ResultCodes
  > {
  readonly nodeId: string;
  /** The latest time that the status covers, by the node's clock. Null before its first result. */
  readonly asOf: Date | null;
  readonly check: string;
  readonly definition: { readonly summary: string; readonly traits: CheckTraits | null } | null;
}

const DEFINITION = checkDefinitionSql(
  `jsonb_build_object('summary', left(json->>'summary', 120), 'traits', json->'traits')`,
  '"NodeCheck"',
);

/** Older agents do not report whether a check has ever worked, so its history decides. */
const NEVER_WORKED = `("neverWorked" OR state IN ('unknown', 'stale')
  AND NOT EXISTS (SELECT FROM "Node" node
    WHERE node.id = "NodeCheck"."nodeId" AND node.capabilities @> '"check-items"')
  AND NOT EXISTS (SELECT FROM "CheckEvent" event
    WHERE event."nodeId" = "NodeCheck"."nodeId" AND event."check" = "NodeCheck"."check"
      AND event."from" IN ('ok', 'warning', 'critical')))`;

export interface StoredConditions {
  readonly conditions: readonly Condition[];
  /** The subjects whose stored status is older than their alert's start, or than their last recovery. */
  readonly outdated: readonly Condition[];
  /** The problems whose check has no stored status, and which began after all those of their node. */
  readonly absent: readonly Condition[];
}

/** Nodes with a failing check. */
export async function findFailingNodes(sql: Sql): Promise<readonly string[]> {
  const { rows } = await sql.query<{ nodeId: string }>(
    `SELECT DISTINCT "nodeId" FROM "NodeCheck" WHERE applies AND (rank <= ${LAST_PROBLEM} OR "isFlapping")`,
  );
  return rows.map(({ nodeId }) => nodeId);
}

/**
 * The latest conditions of the nodes' failing and previously failing checks. Omits checks that were
 * removed or no longer apply.
 * @param before the keys of previously failing conditions
 */
export async function findCheckConditions(
  sql: Sql,
  nodes: ReadonlyMap<string, WatchedNode>,
  before: readonly Condition[],
): Promise<StoredConditions> {
  const { rows } = await sql.query<StoredState>(
    `SELECT "nodeId", "check", state, since, output, "isFlapping", items, "reasonCode",
       "failedCollector", ${NEVER_WORKED} AS "neverWorked", ${DEFINITION} AS definition,
       greatest("lastResultAt", CASE WHEN state <> 'pending' THEN since END) AS "asOf"
     FROM "NodeCheck"
     WHERE "nodeId" = ANY($1::text[]) AND applies AND (rank <= ${LAST_PROBLEM} OR "isFlapping"
       OR ("nodeId", "check") IN (SELECT * FROM unnest($2::text[], $3::text[])))`,
    [
      [...nodes.keys()],
      before.map(({ nodeId }) => nodeId ?? ''),
      before.map(({ check }) => check ?? ''),
    ],
  );
  const keys = new Set(before.map(({ key }) => key));
  const conditions = rows
    .flatMap((row) => {
      const node = nodes.get(row.nodeId);
      return node === undefined ? [] : checkConditions(row, node);
    })
    .filter(({ key, severity, isFlapping }) => severity !== 'ok' || isFlapping || keys.has(key));
  const asOfMs = new Map(
    rows.map(({ nodeId, check, asOf }) => [checkKey(nodeId, check), asOf?.getTime() ?? 0]),
  );
  const isBefore = ({ nodeId, check }: Condition, atMs: number): boolean =>
    (asOfMs.get(checkKey(nodeId ?? '', check ?? '')) ?? atMs) < Math.floor(atMs);
  const fresh = conditions.filter(({ key }) => !keys.has(key));
  const recoveredMs = await findRecoveries(sql, fresh);
  return {
    conditions: withOpenChecks(conditions, before),
    outdated: [
      ...before.filter((one) => isBefore(one, one.sinceMs)),
      ...fresh.filter((one) => isBefore(one, recoveredMs.get(one.key) ?? 0)),
    ],
    absent: await findUnreported(
      sql,
      before.filter(({ nodeId, check }) => !asOfMs.has(checkKey(nodeId ?? '', check ?? ''))),
    ),
  };
}

/** Those that began after the newest stored status of their node. */
async function findUnreported(
  sql: Sql,
  conditions: readonly Condition[],
): Promise<readonly Condition[]> {
  if (conditions.length === 0) return [];
  const { rows } = await sql.query<{ nodeId: string; asOf: Date }>(
    `SELECT "nodeId", max(greatest("lastResultAt", since)) AS "asOf" FROM "NodeCheck"
     WHERE "nodeId" = ANY($1::text[]) GROUP BY 1`,
    [[...new Set(conditions.map(({ nodeId }) => nodeId ?? ''))]],
  );
  const newestMs = new Map(rows.map(({ nodeId, asOf }) => [nodeId, asOf.getTime()]));
  return conditions.filter(
    ({ nodeId, sinceMs }) => (newestMs.get(nodeId ?? '') ?? sinceMs) < sinceMs,
  );
}

/** When these subjects last recovered in any alert, by key. */
async function findRecoveries(
  sql: Sql,
  conditions: readonly Condition[],
): Promise<ReadonlyMap<string, number>> {
  if (conditions.length === 0) return new Map();
  const { rows } = await sql.query<{ key: string; atMs: number }>(
    `SELECT key, max(least((condition->>'sinceMs')::float8,
       extract(epoch FROM "changedAt")::float8 * 1000)) AS "atMs"
     FROM "AlertMember"
     WHERE "nodeId" = ANY($1::text[]) AND key = ANY($2::text[]) AND severity = 'ok' AND NOT "isGone"
     GROUP BY key`,
    [[...new Set(conditions.map(({ nodeId }) => nodeId ?? ''))], conditions.map(({ key }) => key)],
  );
  return new Map(rows.map(({ key, atMs }) => [key, atMs]));
}

function checkConditions(row: StoredState, node: WatchedNode): Condition[] {
  const { check, output, isFlapping, neverWorked } = row;
  const { summary, traits } = row.definition ?? {};
  const status = {
    ...{ output, isFlapping, neverWorked, ...codesFromColumns(row) },
    state: checkState(row.state) ?? 'unknown',
    sinceMs: row.since.getTime(),
    items: row.items ?? [],
  };
  return checkSubjects(status).map((subject) => ({
    key: checkKey(node.id, check, subject.item),
    kind: 'check',
    ...placeOf(node),
    check,
    // The summary of an imported check defaults to its name.
    ...(summary && !check.endsWith(`.${summary}`) && { summary }),
    ...(traits && { traits }),
    ...subject,
  }));
}

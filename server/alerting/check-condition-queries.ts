import { type Condition, severityOfCheck } from '@/common/alerting/alert';
import type { Sql } from '@/server/db/database';
import { checkState } from '@/server/monitoring/checks/check-columns';
import { LAST_PROBLEM } from '@/server/monitoring/checks/check-row';
import { placeOf, type WatchedNode } from './node-condition-queries';

interface StoredState {
  readonly nodeId: string;
  readonly check: string;
  readonly state: string;
  readonly since: Date;
  readonly output: string;
  readonly isFlapping: boolean;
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
): Promise<readonly Condition[]> {
  const { rows } = await sql.query<StoredState>(
    `SELECT "nodeId", "check", state, since, output, "isFlapping" FROM "NodeCheck"
     WHERE "nodeId" = ANY($1::text[]) AND applies AND (rank <= ${LAST_PROBLEM} OR "isFlapping"
       OR state <> 'pending' AND ("nodeId", "check") IN (SELECT * FROM unnest($2::text[], $3::text[])))`,
    [
      [...nodes.keys()],
      before.map(({ nodeId }) => nodeId ?? ''),
      before.map(({ check }) => check ?? ''),
    ],
  );
  return rows.flatMap((row) => {
    const node = nodes.get(row.nodeId);
    return node === undefined ? [] : [checkCondition(row, node)];
  });
}

function checkCondition(stored: StoredState, node: WatchedNode): Condition {
  const { check, state, since, output, isFlapping } = stored;
  return {
    key: `check:${node.id}:${check}`,
    kind: 'check',
    ...placeOf(node),
    check,
    severity: severityOfCheck(checkState(state) ?? 'unknown'),
    sinceMs: since.getTime(),
    text: output,
    isFlapping,
  };
}

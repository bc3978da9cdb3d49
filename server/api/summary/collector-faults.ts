import { isProblem } from '@/common/base/check-state';
import { formatPlural } from '@/common/base/format';
import { grouped } from '@/common/base/grouped';
import type { CollectorView, NodeRow } from '@/common/fleet/node';
import type { ItemStatus } from '@/common/monitoring/check-status';
import type { CheckTraits, ResultCodes } from '@/common/monitoring/check-traits';
import { legacyResultCodes, resolveTraits } from '@/common/monitoring/legacy-meaning';
import type { NodeProblemRow } from '@/common/monitoring/node-problem';
import type { Sql } from '@/server/db/database';
import { checkDefinitionSql } from '@/server/db/document-sql';
import { LAST_PROBLEM } from '@/server/monitoring/checks/check-row';

export interface AttributedRow {
  readonly row: NodeProblemRow;
  /** The collector whose failure the row reports. */
  readonly collector: string | undefined;
}

interface FailingResult extends ResultCodes {
  readonly name: string | undefined;
  readonly state: string;
  readonly output: string;
}

export function collectorOfResult(
  traits: CheckTraits | undefined,
  { name, state, output, failedCollector }: FailingResult,
): string | undefined {
  if (traits?.itemKind === 'collector') return name;
  if (state !== 'unknown') return undefined;
  return failedCollector ?? legacyResultCodes(output, true).failedCollector;
}

/** One row per fault. The collectors of one service fail for the same reason. */
export function mergeCollectorFaults(
  rows: readonly AttributedRow[],
  collectors: readonly CollectorView[],
): NodeProblemRow[] {
  const faults = new Map(
    collectors.map(({ collector, pack, state, reason }) => [
      collector,
      `${pack} ${state} ${reason}`,
    ]),
  );
  const byFault = grouped(rows, (one) =>
    one.collector === undefined ? one : (faults.get(one.collector) ?? one.collector),
  );
  return [...byFault.values()].flatMap((group) => mergeRows(group.map(({ row }) => row)));
}

/** The row that alerts is kept, with the collector's fix and the checks that lack its data. */
function mergeRows(rows: readonly NodeProblemRow[]): readonly NodeProblemRow[] {
  const ofCollector = rows.find(({ kind }) => kind === 'collector');
  const kept = rows.find(({ traits }) => traits?.itemKind === 'collector') ?? ofCollector;
  if (kept === undefined) return rows;
  const unknown = rows.filter((row) => row !== kept && row.state === 'unknown');
  const checks = [...new Set(unknown.map(({ check }) => check))];
  const effect = `No data for ${formatPlural(checks.length, 'check')}: ${checks.join(', ')}.`;
  const text = [ofCollector?.text, checks.length > 0 && effect].filter(Boolean).join(' ');
  const alert = kept.alert ?? rows.find((row) => row.alert)?.alert;
  return [{ ...kept, text, ...(alert && { alert }) }];
}

interface StoredItems {
  readonly nodeId: string;
  readonly check: string;
  readonly items: readonly ItemStatus[];
  readonly traits: CheckTraits | null;
}

/** The IDs of the nodes whose failing collectors are all reported by a check. */
export async function findCoveredNodes(sql: Sql, nodes: readonly NodeRow[]): Promise<Set<string>> {
  const failing = nodes.filter(({ collectorsFailing }) => collectorsFailing > 0);
  if (failing.length === 0) return new Set();
  const { rows } = await sql.query<StoredItems>(
    `SELECT c."nodeId", c."check", c.items, ${checkDefinitionSql(`json->'traits'`, 'c')} AS traits
     FROM "NodeCheck" c
     WHERE c."nodeId" = ANY($1::text[]) AND c.applies AND c.rank <= ${LAST_PROBLEM}
       AND jsonb_typeof(c.items) = 'array'`,
    [failing.map(({ id }) => id)],
  );
  const outages = rows
    .filter(({ check, traits }) => resolveTraits(check, traits).itemKind === 'collector')
    .flatMap(({ nodeId, items }) =>
      items.filter(({ state }) => isProblem(state)).map(() => nodeId),
    );
  const byNode = grouped(outages, (nodeId) => nodeId);
  const covered = failing.filter(
    ({ id, collectorsFailing }) => (byNode.get(id)?.length ?? 0) >= collectorsFailing,
  );
  return new Set(covered.map(({ id }) => id));
}

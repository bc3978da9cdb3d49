import { isProblem } from '@/common/base/check-state';
import { grouped } from '@/common/base/grouped';
import type { NodeRow } from '@/common/fleet/node';
import type { ItemStatus } from '@/common/monitoring/check-status';
import type { CheckTraits } from '@/common/monitoring/check-traits';
import { resolveTraits } from '@/common/monitoring/legacy-meaning';
import type { Sql } from '@/server/db/database';
import { checkDefinitionSql } from '@/server/db/document-sql';
import { LAST_PROBLEM } from '@/server/monitoring/checks/check-row';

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

import type { GroupSet } from '@/common/expression/group-set/group-set';
import type { SqlValue } from './database';

/**
 * A WHERE condition on "Node". Each group is a separate lookup in the GIN index on `"memberOf"`,
 * and PostgreSQL combines the results.
 * @param parameters the statement's parameters, to which the group names are appended
 * @param termSql the condition for a name that is not an ordinary group
 */
export function groupSetSql(
  set: GroupSet,
  parameters: SqlValue[],
  termSql?: (name: string) => string | undefined,
): string {
  switch (set.is) {
    case 'every-node':
      return 'TRUE';
    case 'group':
      return termSql?.(set.group) ?? `"memberOf" @> $${parameters.push([set.group])}::text[]`;
    case 'not':
      return `NOT (${groupSetSql(set.operand, parameters, termSql)})`;
    case 'and':
    case 'or': {
      const conditions = set.operands.map((operand) => groupSetSql(operand, parameters, termSql));
      return `(${conditions.join(set.is === 'and' ? ' AND ' : ' OR ')})`;
    }
  }
}

/** A node's zone. The column is empty for the default zone. */
export const ZONE_OF_NODE = `COALESCE(NULLIF("Node".zone, ''), 'default')`;

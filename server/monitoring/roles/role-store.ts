import { STALE_AFTER_MS } from '@/common/fleet/node';
import { ROLE_HEALTHS, roleDescriptor } from '@/common/monitoring/role';
import {
  ROLE_MEMBERS_PAGE,
  ROLES_MAX,
  type RoleCounts,
  type RoleDefinition,
  type RoleMember,
  type RoleRow,
} from '@/common/monitoring/role-view';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Database } from '@/server/db/database';
import { type StoredStatusFields, statusFieldsOf } from '@/server/fleet/nodes/node-row';
import { isLiveSql, statusColumns } from '@/server/fleet/nodes/status-sql';

export type RoleStore = ReturnType<typeof createRoleStore>;

const DEFINITIONS_MAX = 20;

/** Reported roles, with stale nodes counted separately. Callers supply the time. */
export function createRoleStore(database: Database) {
  return {
    async list(nowMs: number): Promise<RoleRow[]> {
      const { rows } = await database.query<RoleRow>(LIST, [staleBefore(nowMs), ROLES_MAX]);
      return [...rows];
    },

    async counts(id: string, nowMs: number): Promise<RoleCounts> {
      const { rows } = await database.query<RoleCounts>(
        `SELECT ${COUNTS} FROM (${REPORTED_ROLES} AND doc.key = $2) said`,
        [staleBefore(nowMs), id],
      );
      return rows[0] ?? { passing: 0, failing: 0, unknown: 0, silent: 0 };
    },

    async definitions(id: string): Promise<RoleDefinition[]> {
      const { rows } = await database.query<{ definition: unknown; nodes: number }>(
        `SELECT ${DEFINITION} AS definition, count(*)::int4 AS nodes
         FROM "NodeDocument" WHERE kind = 'role' AND key = $1
         GROUP BY ${DEFINITION} ORDER BY nodes DESC, ${DEFINITION} LIMIT ${DEFINITIONS_MAX}`,
        [id],
      );
      return rows.flatMap(definitionOf);
    },

    /** @param page from 0 */
    async members(id: string, page: number, nowMs: number): Promise<RoleMember[]> {
      const { rows } = await database.query<MemberFound>(
        `SELECT said.id, said.name, ${statusColumns('said')}, said.health, said.reason,
           said."sinceMs"
         FROM (${REPORTED_ROLES} AND doc.key = $2) said
         ORDER BY said."isOld",
           CASE said.health WHEN 'failing' THEN 0 WHEN 'passing' THEN 2 ELSE 1 END,
           lower(said.name), said.id
         LIMIT ${ROLE_MEMBERS_PAGE} OFFSET $3`,
        [staleBefore(nowMs), id, page * ROLE_MEMBERS_PAGE],
      );
      return rows.map(memberOf);
    },
  };
}

function staleBefore(nowMs: number): Date {
  return new Date(nowMs - STALE_AFTER_MS);
}

/** Each node's reported roles. `$1` is the staleness cutoff. */
const REPORTED_ROLES = `
  SELECT node.id, node.name, ${statusColumns('node')}, doc.key, doc.json,
    doc.json ->> 'health' AS health, doc.json ->> 'reason' AS reason,
    (doc.json ->> 'sinceMs')::float8 AS "sinceMs",
    NOT ${isLiveSql({ node: 'node', staleBefore: '$1' })} AS "isOld"
  FROM "NodeDocument" doc JOIN "Node" node ON node.id = doc."nodeId"
  WHERE doc.kind = 'role' AND doc.key <> '${ALL_KEYS}'`;

const COUNTS = [
  ...ROLE_HEALTHS.map(
    (health) => `count(*) FILTER (WHERE NOT "isOld" AND health = '${health}')::int4 AS ${health}`,
  ),
  'count(*) FILTER (WHERE "isOld")::int4 AS silent',
].join(', ');

/** Failing roles first. */
const LIST = `
  SELECT key AS id, min(json ->> 'pack') AS pack, min(json ->> 'summary') AS summary, ${COUNTS},
    min("sinceMs") FILTER (WHERE NOT "isOld" AND health = 'failing') AS "failingSinceMs"
  FROM (${REPORTED_ROLES}) said GROUP BY key
  ORDER BY count(*) FILTER (WHERE NOT "isOld" AND health = 'failing') = 0, key LIMIT $2`;

/** The definition without per-node fields. */
const DEFINITION = `json - '{health,reason,sinceMs,checks}'::text[]`;

const definitionForm = roleDescriptor.omit({
  health: true,
  reason: true,
  sinceMs: true,
  checks: true,
});

/** Omits definitions in another version's format. */
function definitionOf({ definition, nodes }: { definition: unknown; nodes: number }) {
  const read = definitionForm.safeParse(definition);
  return read.success ? [{ ...read.data, nodeCount: nodes }] : [];
}

interface MemberFound extends StoredStatusFields {
  readonly id: string;
  readonly name: string;
  readonly health: string;
  readonly reason: string;
  readonly sinceMs: number;
}

function memberOf({ id, name, health, reason, sinceMs, ...node }: MemberFound): RoleMember {
  return {
    nodeId: id,
    name,
    ...statusFieldsOf(node),
    health: ROLE_HEALTHS.find((one) => one === health) ?? 'unknown',
    reason,
    sinceMs,
  };
}

import { STALE_AFTER_MS } from '@/common/fleet/node';
import { ROLE_HEALTHS, roleDescriptor } from '@/common/monitoring/role';
import { ROLES_MAX, type RoleDefinition, type RoleSummary } from '@/common/monitoring/role-view';
import type { Database } from '@/server/db/database';
import { isDefinedRoleSql } from '@/server/db/document-sql';
import { isLiveSql } from '@/server/fleet/nodes/status-sql';
import { findClientsOf } from './client-queries';
import { findCandidates, findDependents, findServiceName } from './service-queries';

export type RoleStore = ReturnType<typeof createRoleStore>;

const DEFINITIONS_MAX = 20;

/** Reported roles, with stale nodes counted separately. Callers supply the time. */
export function createRoleStore(database: Database) {
  return {
    /** The roles that files define. */
    /** @param withDetected also the services that packs declare, which come last */
    async list(nowMs: number, withDetected = false): Promise<RoleSummary[]> {
      const values = [staleBefore(nowMs), ROLES_MAX, withDetected];
      const { rows } = await database.query<RoleSummary>(LIST, values);
      return [...rows];
    },

    candidates: (nowMs: number, name?: string) => findCandidates(database, nowMs, name),
    serviceName: (idOrName: string) => findServiceName(database, idOrName),
    clients: (ids: readonly string[]) => findClientsOf(database, ids),
    dependents: (name: string, ids: readonly string[]) => findDependents(database, name, ids),

    async definitions(ids: readonly string[]): Promise<RoleDefinition[]> {
      const { rows } = await database.query<{ definition: unknown; nodes: number }>(
        `SELECT ${DEFINITION} || jsonb_build_object('path', min(json ->> 'path')) AS definition,
           count(*)::int4 AS nodes
         FROM "NodeDocument" WHERE kind = 'role' AND key = ANY($1::text[])
           AND "nodeId" NOT IN (SELECT id FROM "Node" WHERE admission = 'revoked')
         GROUP BY ${DEFINITION} ORDER BY nodes DESC, ${DEFINITION} LIMIT ${DEFINITIONS_MAX}`,
        [ids],
      );
      return rows.flatMap(definitionOf);
    },
  };
}

function staleBefore(nowMs: number): Date {
  return new Date(nowMs - STALE_AFTER_MS);
}

/** Each node's reported roles. `$1` is the staleness cutoff, and `$3` includes detected ones. */
const REPORTED_ROLES = `
  SELECT doc.key, doc.json, doc.json ->> 'health' AS health,
    (doc.json ->> 'sinceMs')::float8 AS "sinceMs",
    NOT ${isLiveSql({ node: 'node', staleBefore: '$1' })} AS "isOld"
  FROM "NodeDocument" doc JOIN "Node" node
    ON node.id = doc."nodeId" AND node.admission <> 'revoked'
  WHERE ${isDefinedRoleSql('doc')}
    OR $3 AND doc.kind = 'role' AND doc.json ->> 'health' IS NOT NULL`;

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
  ORDER BY bool_and(json -> 'isDetected' IS NOT NULL),
    count(*) FILTER (WHERE NOT "isOld" AND health = 'failing') = 0, key LIMIT $2`;

/** The definition without per-node fields. Its path depends on the agent's data directory. */
const DEFINITION = `(json - '{health,reason,sinceMs,checks,endpoints,probes,isDraining,path}'::text[])`;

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

import type { HostAddition, HostDefinitions, ScopeReports } from '@/common/packs/pack-validation';
import type { Sql } from '@/server/db/database';
import { DOCUMENTS } from '@/server/db/document-sql';
import { shippedNames } from '../shipped-packs';

/** Neither shipped ($1) nor deployed by this server. Paths of Windows hosts have backslashes. */
const onHost = (item: string, path: string): string =>
  `(${item} ->> 'level' <> 'core' OR key <> ALL($1::text[])) AND ${item} ->> '${path}' !~ '[/\\\\]packs[/\\\\]pushed[/\\\\]'`;

const HOST_PACKS = `SELECT "nodeId", key, json FROM ${DOCUMENTS} doc
  WHERE kind = 'pack' AND (key <> ALL($1::text[]) OR json ->> 'level' <> 'core') AND EXISTS (
    SELECT FROM jsonb_array_elements(json -> 'directories') directory WHERE ${onHost('directory', 'path')})`;

/**
 * What nodes last reported from their own pack directories. They do not report functions.
 * @returns undefined if no node has reported its packs
 */
export async function findHostDefinitions(
  sql: Sql,
): Promise<Omit<HostDefinitions, 'functions'> | undefined> {
  const reported = await sql.query(`SELECT FROM ${DOCUMENTS} doc WHERE kind = 'pack' LIMIT 1`);
  if (reported.rows.length === 0) return undefined;
  const { rows } = await sql.query<{ kind: string; name: string }>(
    `WITH pack AS MATERIALIZED (${HOST_PACKS})
     SELECT 'packs' AS kind, key AS name FROM pack
     UNION SELECT file ->> 'kind', CASE file ->> 'kind' WHEN 'checks' THEN key || '.' ELSE '' END || (file ->> 'name')
       FROM pack, jsonb_array_elements(json -> 'files') file WHERE ${onHost('file', 'path')}
     UNION SELECT 'parameters', key || '.' || (parameter ->> 'name')
       FROM pack, jsonb_array_elements(json -> 'parameters') parameter WHERE ${onHost('parameter', 'place')}`,
    [shippedNames()],
  );
  const namesOf = (wanted: string): string[] =>
    rows.filter(({ kind }) => kind === wanted).map(({ name }) => name);
  return {
    packs: namesOf('packs'),
    collectors: namesOf('collectors'),
    parameters: namesOf('parameters'),
    checks: namesOf('checks'),
  };
}

/**
 * Nodes report every version of a parameter, but only the effective version of a file. A file may
 * therefore be in any of the host's directories of its pack.
 */
export async function findScopeReports(
  sql: Sql,
  nodeIds: readonly string[],
): Promise<ScopeReports> {
  const additions = await sql.query<HostAddition>(
    `WITH pack AS MATERIALIZED (
       SELECT DISTINCT key, json FROM (${HOST_PACKS} AND "nodeId" = ANY($2::text[])) reported)
     SELECT key AS pack, 'parameters' AS kind, parameter ->> 'name' AS name, version ->> 'level' AS level,
         CASE parameter ->> 'isSecret' WHEN 'false' THEN parameter ->> 'type' END AS type, parameter ->> 'unit' AS unit
       FROM pack, jsonb_array_elements(json -> 'parameters') parameter,
         jsonb_array_elements((parameter -> 'hides') || parameter) version
       WHERE ${onHost('version', 'place')}
     UNION SELECT key, file ->> 'kind', file ->> 'name', directory ->> 'level', NULL, ''
       FROM pack, jsonb_array_elements(json -> 'files') file, jsonb_array_elements(json -> 'directories') directory
       WHERE ${onHost('directory', 'path')}`,
    [shippedNames(), nodeIds],
  );
  const nodes = await sql.query<ScopeReports['nodes'][number]>(
    `SELECT DISTINCT "memberOf" AS groups, ARRAY(
       SELECT collector FROM "NodeCollector" WHERE "nodeId" = node.id AND state <> 'not-eligible' ORDER BY 1) AS collectors
     FROM "Node" node WHERE id = ANY($1::text[])`,
    [nodeIds],
  );
  return { additions: additions.rows, nodes: nodes.rows };
}

/** For each set of packs that hosts have installed, a few of those nodes, last seen first. */
export async function findNodesWithHostPacks(sql: Sql): Promise<string[]> {
  const { rows } = await sql.query<{ nodeId: string }>(
    `SELECT "nodeId" FROM (
       SELECT "nodeId", row_number() OVER (PARTITION BY packs ORDER BY node."lastReportAt" DESC NULLS LAST) AS place
       FROM (SELECT "nodeId", array_agg(key ORDER BY key) AS packs FROM (${HOST_PACKS}) pack GROUP BY "nodeId") sets
       JOIN "Node" node ON node.id = "nodeId") ranked
     WHERE place <= 3 ORDER BY place LIMIT 50`,
    [shippedNames()],
  );
  return rows.map(({ nodeId }) => nodeId);
}

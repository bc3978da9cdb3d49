import { GLOBAL_SCOPE, scopeOfZone } from '@/common/packs/pack-revision';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';
import { DOCUMENTS } from '@/server/db/document-sql';
import { ALL_COLLECTORS } from '@/server/monitoring/collectors/collector-store';
import { deployTargetSql, OPEN } from '../rollouts/rollout-store';

export interface PackUse {
  readonly nodeId: string;
  readonly pack: string;
  /** Null until its collectors have run. */
  readonly isUsed: boolean | null;
  readonly hasCollectors: boolean;
  /** Parameters that are set on the host. */
  readonly local: readonly string[];
  /** Secrets that its applicable rules and generators refer to. */
  readonly inRules: readonly string[];
  /** Whether all its rules have run, so that `inRules` is complete. */
  readonly hasRunRules: boolean;
}

/** Whether the node lists a rule file of the pack `doc`, but withholds it until it has run. */
const HAS_WITHHELD_RULES = `EXISTS (SELECT FROM "NodeDocument" list, jsonb_array_elements_text(list.json) listed
  WHERE list."nodeId" = doc."nodeId" AND list.kind = 'rules' AND list.key = '${ALL_KEYS}'
    AND starts_with(listed, doc.key || '.') AND listed <> ALL(COALESCE(own.keys, '{}')))`;

/** A node uses a pack if one of its collectors applies there, or if it has no collectors. */
export async function findPackUse(
  sql: Sql,
  nodeIds: readonly string[],
  packs: readonly string[],
): Promise<readonly PackUse[]> {
  if (nodeIds.length === 0 || packs.length === 0) return [];
  const { rows } = await sql.query<PackUse>(
    `SELECT doc."nodeId", doc.key AS pack,
       CASE WHEN runs.applies OR NOT doc.json -> 'files' @> '[{"kind":"collectors"}]' THEN true
         WHEN runs.has_run THEN false END AS "isUsed",
       doc.json -> 'files' @> '[{"kind":"collectors"}]' AS "hasCollectors",
       jsonb_path_query_array(doc.json, '$.parameters[*] ? (@.level == "local").name') AS local,
       COALESCE(jsonb_path_query_array(own.rules, '$[*][*].secrets[*]'), '[]') AS "inRules",
       jsonb_path_exists(own.rules, '$[*][*] ? (@.state == "pending")') IS NOT TRUE
         AND NOT ${HAS_WITHHELD_RULES} AS "hasRunRules"
     FROM ${DOCUMENTS} doc, LATERAL (
       SELECT bool_or(state NOT IN ('pending', 'not-eligible')) AS applies, bool_and(state <> 'pending') AS has_run
       FROM ${ALL_COLLECTORS} c WHERE "nodeId" = doc."nodeId" AND status ->> 'pack' = doc.key) runs, LATERAL (
       SELECT jsonb_agg(file.json -> 'rules') AS rules, array_agg(file.key) AS keys FROM ${DOCUMENTS} file
       WHERE file."nodeId" = doc."nodeId" AND file.kind = 'rules' AND starts_with(file.key, doc.key || '.')) own
     WHERE doc.kind = 'pack' AND doc."nodeId" = ANY($1::text[]) AND doc.key = ANY($2::text[]) ORDER BY 1, 2`,
    [nodeIds, packs],
  );
  return rows;
}

/** A pack's newest rule files, generators and templates for a zone, by their path within it. */
export async function findRuleTexts(
  sql: Sql,
  pack: string,
  zone: string,
): Promise<ReadonlyMap<string, string>> {
  const { rows } = await sql.query<{ path: string; text: string }>(
    `SELECT file ->> 'path' AS path, text
     FROM (SELECT DISTINCT ON (scope) scope, files FROM "PackRevision" WHERE scope IN ($2, $3)
           ORDER BY scope, number DESC) revision, jsonb_array_elements(files) AS file, "PackText"
     WHERE split_part(file ->> 'path', '/', 1) = $1 AND sha256 = file ->> 'sha256'
       AND split_part(file ->> 'path', '/', 2) IN ('compliance', 'generators')
     ORDER BY scope = $3`,
    [pack, GLOBAL_SCOPE, scopeOfZone(zone)],
  );
  return new Map(rows.map(({ path, text }) => [path.slice(pack.length + 1), text]));
}

/** The revision of a scope that each node should run. */
export async function findTargetRevisions(
  sql: Sql,
  scope: string,
  nodeIds: readonly string[],
): Promise<ReadonlyMap<string, number>> {
  const { rows } = await sql.query<{ id: string; revision: number }>(
    `SELECT wanted.id, target.revision FROM unnest($2::text[]) AS wanted(id),
       LATERAL (${deployTargetSql('wanted.id')}) target`,
    [scope, nodeIds],
  );
  return new Map(rows.map(({ id, revision }) => [id, revision]));
}

/** A change beside a rollout gives it, and its base, new numbers. */
export async function findOpenRollout(
  sql: Sql,
  scope: string,
): Promise<{ readonly base: number; readonly firstRevision: number } | undefined> {
  const { rows } = await sql.query<{ base: number; firstRevision: number }>(
    `SELECT base, COALESCE(superseded[1], revision) AS "firstRevision" FROM "PackRollout"
     WHERE scope = $1 AND ${OPEN}`,
    [scope],
  );
  return rows[0];
}

export interface RevisionId {
  readonly scope: string;
  readonly number: number;
}

/** The newest revision of each scope, and the base of each open rollout. */
export async function findActiveRevisions(sql: Sql): Promise<readonly RevisionId[]> {
  const { rows } = await sql.query<RevisionId>(
    `SELECT scope, max(number) AS number FROM "PackRevision" GROUP BY scope
     UNION SELECT scope, base FROM "PackRollout" WHERE ${OPEN}`,
  );
  return rows;
}

/** Revisions that changed a parameter file, oldest first. */
export async function findParameterRevisions(
  sql: Sql,
): Promise<readonly (RevisionId & { author: string })[]> {
  const { rows } = await sql.query<RevisionId & { author: string }>(
    `SELECT scope, number, author FROM "PackRevision" WHERE changed::text LIKE '%/parameter%' ORDER BY scope, number`,
  );
  return rows;
}

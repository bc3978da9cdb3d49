import type { SearchHit } from '@/common/admin/search';
import type { DocumentKind } from '@/common/protocol/node-document';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Database } from '@/server/db/database';
import { DOCUMENTS, documentKeysSql } from '@/server/db/document-sql';
import { type StoredStatusFields, statusFieldsOf } from '@/server/fleet/nodes/node-row';
import { HAS_AGENT, statusColumns } from '@/server/fleet/nodes/status-sql';

/** The search terms and the candidate limit per kind. */
export interface Wanted {
  /** In lower case. Each must match as a subsequence. */
  readonly words: readonly string[];
  readonly limit: number;
}

const RULE_FILES_MAX = 1_000;

/** Finds candidates by name, with substring matches of the first word first. Limited in SQL. */
export function createSearchStore(database: Database) {
  return {
    async nodes(wanted: Wanted): Promise<SearchHit[]> {
      const { rows } = await database.query<NodeFound>(
        `SELECT id, name, hostname, ${statusColumns('"Node"')} FROM "Node"
         WHERE lower(name || ' ' || hostname || CASE WHEN ${HAS_AGENT} THEN '' ELSE ' ' || addresses[1] END)
           LIKE ALL ($1::text[])
         ORDER BY strpos(lower(name), $2) = 0, length(name), lower(name), id LIMIT $3`,
        parametersOf(wanted),
      );
      return rows.map(nodeHit);
    },

    async groups(wanted: Wanted): Promise<SearchHit[]> {
      const { rows } = await database.query<{ name: string; nodes: number }>(
        `SELECT member.name, count(*)::int4 AS nodes
         FROM "Node" node, unnest(node."memberOf") AS member(name)
         WHERE lower(member.name) LIKE ALL ($1::text[])
         GROUP BY member.name
         ORDER BY strpos(lower(member.name), $2) = 0, length(member.name), member.name LIMIT $3`,
        parametersOf(wanted),
      );
      return rows.map(({ name, nodes }) => hit('group', name, '', nodes));
    },

    /** Distinct check, role or pack names across all nodes. */
    async keys(kind: NamedDocument, wanted: Wanted): Promise<string[]> {
      const { rows } = await database.query<{ key: string }>(KEYS_FOUND, [
        ...parametersOf(wanted),
        kind,
        ALL_KEYS,
      ]);
      return rows.map(({ key }) => key);
    },

    /** Every rule of one version of each rule file. */
    async complianceRules(): Promise<SearchHit[]> {
      const { rows } = await database.query<{ rules: string; rule: string; title: string | null }>(
        `SELECT file.key AS rules, item ->> 'name' AS rule, item ->> 'title' AS title
         FROM (${KEYS_FOUND}) file, jsonb_array_elements((
           SELECT json -> 'rules' FROM "NodeDocument" WHERE kind = $4 AND key = file.key LIMIT 1)) item`,
        [...parametersOf({ words: [], limit: RULE_FILES_MAX }), 'rules', ALL_KEYS],
      );
      return rows.map(({ rules, rule, title }) =>
        titledHit('compliance-rule', `${rules} ${rule}`, title ?? rule, rules),
      );
    },

    /** Open alerts whose title has every word, most severe first. */
    async alerts({ words, limit }: Wanted): Promise<SearchHit[]> {
      const { rows } = await database.query<{ id: bigint; title: string; severity: string }>(
        `SELECT id, title, severity FROM "AlertIncident" WHERE "closedAt" IS NULL
           AND NOT EXISTS (SELECT FROM unnest($1::text[]) word WHERE strpos(lower(title), word) = 0)
         ORDER BY rank, id DESC LIMIT $2`,
        [words, limit],
      );
      return rows.map(({ id, title, severity }) => titledHit('alert', String(id), title, severity));
    },

    /** The details for the given keys, in the same order. */
    async documents(kind: NamedDocument, keys: readonly string[]): Promise<SearchHit[]> {
      if (keys.length === 0) return [];
      const { rows } = await database.query<{ key: string; nodes: number; summary: string | null }>(
        `SELECT found.key,
           (SELECT count(*)::int4 FROM ${DOCUMENTS} one
            WHERE one.kind = $1 AND one.key = found.key) AS nodes,
           (SELECT one.json ->> 'summary' FROM ${DOCUMENTS} one
            WHERE one.kind = $1 AND one.key = found.key LIMIT 1) AS summary
         FROM unnest($2::text[]) WITH ORDINALITY AS found(key, place) ORDER BY place`,
        [kind, keys],
      );
      return rows.map(({ key, nodes, summary }) => hit(kind, key, summary ?? '', nodes));
    },
  };
}

export type NamedDocument = Extract<DocumentKind, 'check' | 'role' | 'pack'>;

const KEYS_FOUND = `
  SELECT key FROM (${documentKeysSql('$4')}) found WHERE key <> $5 AND lower(key) LIKE ALL ($1::text[])
  ORDER BY strpos(lower(key), $2) = 0, length(key), key LIMIT $3`;

function parametersOf({ words, limit }: Wanted) {
  return [words.map(patternOf), words[0] ?? '', limit];
}

/** A LIKE pattern for a subsequence match, with `%` and `_` escaped. */
function patternOf(word: string): string {
  const letters = Array.from(word, (letter) => letter.replace(/[\\%_]/, '\\$&'));
  return `%${letters.join('%')}%`;
}

interface NodeFound extends StoredStatusFields {
  readonly id: string;
  readonly name: string;
  readonly hostname: string;
}

function nodeHit({ id, name, hostname, ...node }: NodeFound): SearchHit {
  return {
    kind: 'node',
    key: id,
    label: name,
    note: hostname === name ? '' : hostname,
    nodeCount: null,
    signs: statusFieldsOf(node),
  };
}

function hit(kind: SearchHit['kind'], name: string, note: string, nodeCount: number): SearchHit {
  return { kind, key: name, label: name, note, nodeCount, signs: null };
}

export function titledHit(
  kind: SearchHit['kind'],
  key: string,
  label: string,
  note: string,
): SearchHit {
  return { kind, key, label, note, nodeCount: null, signs: null };
}

import {
  type ResultFilter,
  RULE_STATUSES,
  type RuleMember,
  type RulePage,
  type RuleRow,
  type RulesHead,
} from '@/common/compliance/compliance-view';
import { parseGeneratorId } from '@/common/compliance/generator-id';
import { rulesDescriptor } from '@/common/compliance/reported-rules';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Database, Sql } from '@/server/db/database';
import { FingerprintedRead } from '@/server/db/fingerprinted-read';
import { readSnapshot } from '@/server/db/snapshot';
import { type StoredStatusFields, statusFieldsOf } from '@/server/fleet/nodes/node-row';
import { statusColumns } from '@/server/fleet/nodes/status-sql';
import { countedDocuments } from '@/server/monitoring/document-count-queries';
import {
  FILTERED_STATUS_SQL,
  filterValues,
  RULE_STATUS_FINGERPRINT_SQL,
  RULE_STATUS_SQL,
  rankOf,
} from './rule-status-sql';
import { addedUp, timesOf } from './score-store';

const MEMBERS_MAX = 500;
const RULES_MAX = 1_000;

/** A rule's reported details, without its status. */
const detail = rulesDescriptor.shape.rules.element;

/** One node's copy of each rule file. A loose index scan, because there are few distinct keys. */
const FILES = `(WITH RECURSIVE step(key, json) AS (
    (SELECT key, json FROM "NodeDocument" WHERE kind = 'rules' ORDER BY key LIMIT 1)
    UNION ALL
    SELECT next.* FROM step, LATERAL (SELECT key, json FROM "NodeDocument" doc
      WHERE kind = 'rules' AND doc.key > step.key ORDER BY key LIMIT 1) next
  ) SELECT * FROM step WHERE key <> '${ALL_KEYS}') file`;

const IS_BASELINE = `(json ->> 'level' = 'core' AND json ->> 'mode' = 'audit')`;

/** Reads rule status. Ingest writes it; see `saveRules`. */
export function createComplianceStore(database: Database) {
  const kept = new FingerprintedRead<readonly RuleRow[]>();
  return {
    /** Fleet-wide status of each rule, sorted by name. */
    async rules(nowMs: number, filter: ResultFilter = {}): Promise<readonly RuleRow[]> {
      if (filter.group) return countByRule(database, nowMs, filter);
      const rows = await readSnapshot(database, (snapshot) =>
        kept.get(snapshot, {
          fingerprint: async (sql) =>
            JSON.stringify((await sql.query(RULE_STATUS_FINGERPRINT_SQL, timesOf(nowMs))).rows),
          read: (sql) => countByRule(sql, nowMs, {}),
        }),
      );
      return filter.rulesOnly ? rows.filter(({ rules }) => !parseGeneratorId(rules)) : rows;
    },

    /** The descriptions of rule files. */
    async heads(): Promise<RulesHead[]> {
      const { rows } = await database.query<RulesHead>(
        `SELECT key AS id, json ->> 'pack' AS pack,
           json ->> 'summary' AS summary, json ->> 'mode' AS mode, ${IS_BASELINE} AS "isBaseline"
         FROM ${FILES} ORDER BY key`,
      );
      return [...rows];
    },

    async isInUse(): Promise<boolean> {
      const { rows } = await database.query(
        `SELECT FROM "RuleWaiver" UNION ALL
         SELECT FROM ${FILES} WHERE NOT ${IS_BASELINE} LIMIT 1`,
      );
      return rows.length > 0;
    },

    /** A rule's most common definition; `undefined` if no node has it. */
    async definition(
      rules: string,
      rule: string,
    ): Promise<Pick<RulePage, 'file' | 'type' | 'why'> | undefined> {
      for (const { document } of await countedDocuments(database, 'rules', rules)) {
        const found = document.rules.find(({ name }) => name === rule);
        if (found === undefined) continue;
        const { rules: _rules, ...file } = document;
        return { file, type: found.type, why: found.why };
      }
      return undefined;
    },

    /** A rule's last state change and interval on a node. */
    async lookOf(nodeId: string, rules: string, rule: string) {
      const { rows } = await database.query<{ sinceMs: number; intervalMs: number }>(
        `SELECT (item ->> 'sinceMs')::float8 AS "sinceMs",
           (json ->> 'intervalMs')::float8 AS "intervalMs"
         FROM "NodeDocument", jsonb_array_elements(json -> 'rules') AS item
         WHERE "nodeId" = $1 AND kind = 'rules' AND key = $2 AND item ->> 'name' = $3 LIMIT 1`,
        [nodeId, rules, rule],
      );
      return rows[0];
    },

    async members(rules: string, rule: string, nowMs: number): Promise<RuleMember[]> {
      const { rows } = await database.query<MemberFound>(
        `SELECT said."nodeId", said.name, said.standing, ${statusColumns('node')},
           (SELECT item FROM jsonb_array_elements(doc.json -> 'rules') AS item
            WHERE item ->> 'name' = $4 LIMIT 1) AS detail
         FROM ${RULE_STATUS_SQL.replace(/standing_rules$/, 'said')}
         JOIN "Node" node ON node.id = said."nodeId"
         JOIN "NodeDocument" doc
           ON doc."nodeId" = said."nodeId" AND doc.kind = 'rules' AND doc.key = said.rules
         WHERE said.rules = $3 AND said.rule = $4
         ORDER BY ${rankOf('said.standing')}, lower(said.name), said."nodeId" LIMIT ${MEMBERS_MAX}`,
        [...timesOf(nowMs), rules, rule],
      );
      return rows.flatMap(memberOf);
    },
  };
}

async function countByRule(sql: Sql, nowMs: number, filter: ResultFilter): Promise<RuleRow[]> {
  const { rows } = await sql.query<{
    rules: string;
    rule: string;
    standing: string;
    count: number;
  }>(
    `SELECT rules, rule, standing, count(*)::int4 AS count FROM ${FILTERED_STATUS_SQL}
         GROUP BY rules, rule, standing ORDER BY rules, rule`,
    [...timesOf(nowMs), ...filterValues(filter)],
  );
  const counts = addedUp(rows, ({ rules, rule }) => JSON.stringify([rules, rule]));
  return [...counts].slice(0, RULES_MAX).map(([key, counts]) => {
    const [rules, rule] = JSON.parse(key) as [string, string];
    return { rules, rule, counts };
  });
}

interface MemberFound extends StoredStatusFields {
  readonly nodeId: string;
  readonly name: string;
  readonly standing: string;
  readonly detail: unknown;
}

function memberOf({
  nodeId,
  name,
  standing,
  detail: detailText,
  ...node
}: MemberFound): RuleMember[] {
  const read = detail.safeParse(detailText);
  if (!read.success) return [];
  const { state, sinceMs, reason, differences, version, mode } = read.data;
  return [
    {
      nodeId,
      nodeName: name,
      ...statusFieldsOf(node),
      sinceMs,
      reason,
      differences,
      version,
      ...(mode && { mode }),
      state,
      standing: RULE_STATUSES.find((one) => one === standing) ?? 'unknown',
    },
  ];
}

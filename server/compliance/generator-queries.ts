import { grouped } from '@/common/base/grouped';
import {
  byLeastCompliant,
  NO_RULES,
  type RuleStatusName,
} from '@/common/compliance/compliance-view';
import type {
  GeneratorChange,
  GeneratorNode,
  GeneratorRow,
} from '@/common/compliance/generator-view';
import type { Sql } from '@/server/db/database';
import { RULE_STATUS_SQL, rankOf } from './rule-status-sql';
import { timesOf } from './score-store';

const NODES_MAX = 12;

/** The nodes on which a generator has one status. */
interface StatusGroup extends Pick<GeneratorRow, 'rules' | 'rule' | 'summary' | 'targets'> {
  readonly status: RuleStatusName;
  readonly count: number;
  readonly nodes: readonly GeneratorNode[];
}

const STATUS_GROUPS = `SELECT rules, rule, standing AS status, count(*)::int4 AS count,
    min(doc.json ->> 'summary') AS summary,
    array_remove(array_agg(DISTINCT doc.json #>> '{rules,0,target}'), NULL) AS targets,
    jsonb_path_query_array(jsonb_agg(
      jsonb_build_object('nodeId', doc."nodeId", 'nodeName', name, 'status', standing)
      ORDER BY lower(name), doc."nodeId"), '$[0 to ${NODES_MAX - 1}]') AS nodes
  FROM ${RULE_STATUS_SQL} JOIN "NodeDocument" doc
    ON doc."nodeId" = standing_rules."nodeId" AND doc.kind = 'rules' AND doc.key = rules
  WHERE rules LIKE '%.generators.%' AND doc.json #>> '{rules,0,type}' = 'generator'
  GROUP BY rules, rule, standing ORDER BY rules, ${rankOf('standing')}`;

/** The generators that nodes have reported, least compliant first. */
export async function findGenerators(sql: Sql, nowMs: number): Promise<GeneratorRow[]> {
  const { rows } = await sql.query<StatusGroup>(STATUS_GROUPS, timesOf(nowMs));
  const byGenerator = [...grouped(rows, ({ rules }) => rules).values()];
  const changes = await findLastChanges(
    sql,
    byGenerator.flatMap(([first]) => first ?? []),
  );
  return byGenerator
    .flatMap((groups) => {
      const [first] = groups;
      if (first === undefined) return [];
      const { rules, rule, summary } = first;
      const applied = groups.filter(({ status }) => status !== 'not-eligible');
      const counts = Object.fromEntries(groups.map(({ status, count }) => [status, count]));
      const targets = (applied.length > 0 ? applied : groups).flatMap((one) => one.targets);
      return {
        ...{ rules, rule, summary },
        targets: [...new Set(targets)].sort(),
        counts: { ...NO_RULES, ...counts },
        nodes: applied.flatMap(({ nodes }) => nodes).slice(0, NODES_MAX),
        lastChange: changes.get(rules) ?? null,
      };
    })
    .sort(byLeastCompliant);
}

async function findLastChanges(
  sql: Sql,
  generators: readonly Pick<GeneratorRow, 'rules' | 'rule'>[],
): Promise<ReadonlyMap<string, GeneratorChange>> {
  const { rows } = await sql.query<Omit<GeneratorChange, 'atMs'> & { rules: string; at: Date }>(
    `SELECT wanted.rules, event."nodeId", node.name AS "nodeName", event.at, event.changes
     FROM unnest($1::text[], $2::text[]) AS wanted(rules, rule), LATERAL (
       SELECT "nodeId", at, changes FROM "RuleEvent"
       WHERE rules = wanted.rules AND rule = wanted.rule AND cardinality(changes) > 0
       ORDER BY at DESC, id DESC LIMIT 1) event
     JOIN "Node" node ON node.id = event."nodeId"`,
    [generators.map(({ rules }) => rules), generators.map(({ rule }) => rule)],
  );
  return new Map(rows.map(({ rules, at, ...one }) => [rules, { ...one, atMs: at.getTime() }]));
}

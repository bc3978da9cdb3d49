import { type Difference, type RuleEvent, ruleNote } from '@/common/compliance/compliance';
import type { RuleRow } from '@/common/compliance/compliance-view';
import type { ReportedRuleEvent } from '@/common/compliance/reported-rules';
import type { Sql } from '@/server/db/database';
import type { ReportedRuleEvents } from './rule-event-store';

type RuleLabel = Pick<RuleRow, 'rules' | 'rule' | 'title'>;

/** Adds current titles to rows that refer to rules, as reported by `nodeId` or else by any node. */
export async function withTitles<Row extends RuleLabel>(
  sql: Sql,
  rows: readonly Row[],
  nodeId?: string,
): Promise<(Row & RuleLabel)[]> {
  if (rows.length === 0) return [];
  const ruleSets = [...new Set(rows.map(({ rules }) => rules))];
  const found = await sql.query<{ rules: string; rule: string; title: string }>(
    `SELECT rules, item ->> 'name' AS rule, item ->> 'title' AS title
     FROM unnest($1::text[]) AS rules, jsonb_array_elements((
       SELECT json -> 'rules' FROM "NodeDocument"
       WHERE kind = 'rules' AND key = rules ${nodeId === undefined ? '' : 'AND "nodeId" = $2'}
         AND jsonb_path_exists(json, '$.rules[*].title') LIMIT 1)) AS item
     WHERE item ->> 'title' IS NOT NULL`,
    nodeId === undefined ? [ruleSets] : [ruleSets, nodeId],
  );
  const keyOf = ({ rules, rule }: RuleLabel) => `${rules} ${rule}`;
  const titles = new Map(found.rows.map((row) => [keyOf(row), row.title]));
  return rows.map((row) => {
    const title = titles.get(keyOf(row));
    return title === undefined ? row : { ...row, title };
  });
}

export interface DescribedRuleEvents {
  /** With their titles. */
  readonly ruleEvents: (ReportedRuleEvent & RuleLabel & Pick<RuleEvent, 'remediated'>)[];
  /** The IDs of the events' files that are generators. */
  readonly generators: ReadonlySet<string>;
}

interface RuleFile {
  readonly place: number;
  readonly rules: string;
  /** By rule, the differences of its last run. */
  readonly remediated: Readonly<Record<string, Difference[] | null>> | null;
  readonly isGenerator: boolean | null;
  readonly titles: Readonly<Record<string, string | null>> | null;
}

/** Describes the events of several reports from the rule files that their nodes have reported. */
export async function describeRuleEvents(
  sql: Sql,
  reported: readonly ReportedRuleEvents[],
): Promise<DescribedRuleEvents[]> {
  const wanted = reported.flatMap(({ nodeId, events }, place) =>
    Array.from(new Set(events.map(({ rules }) => rules)), (rules) => ({ place, nodeId, rules })),
  );
  const found = wanted.length === 0 ? [] : await findRuleFiles(sql, wanted);
  return reported.map(({ events }, place) => {
    const files = found.filter((file) => file.place === place);
    const ruleEvents = events.map((event) => {
      const file = files.find(({ rules }) => rules === event.rules);
      const title = file?.titles?.[event.rule];
      const remediated = file?.remediated?.[event.rule];
      // The document may be of a later run than the event.
      const isSameRun = Array.isArray(remediated) && isDescribedBy(event, remediated);
      return {
        ...event,
        ...(typeof title === 'string' && { title }),
        ...(isSameRun && { remediated }),
      };
    });
    const generators = files.filter(({ isGenerator }) => isGenerator).map(({ rules }) => rules);
    return { ruleEvents, generators: new Set(generators) };
  });
}

function isDescribedBy(
  { to, text }: ReportedRuleEvent,
  differences: readonly Difference[],
): boolean {
  const note = ruleNote({ differences, reason: '' });
  return to === 'fixed' && note !== '' && note.startsWith(text.replace(/…$/, '')) && text !== '';
}

async function findRuleFiles(sql: Sql, wanted: readonly object[]): Promise<readonly RuleFile[]> {
  const { rows } = await sql.query<RuleFile>(
    `SELECT place, rules, items -> 0 ->> 'type' = 'generator' AS "isGenerator",
       (SELECT json_object_agg(name, title)
        FROM jsonb_to_recordset(items) AS item(name text, title text)) AS titles,
       (SELECT json_object_agg(name, differences)
        FROM jsonb_to_recordset(items) AS item(name text, differences jsonb)) AS remediated
     FROM jsonb_to_recordset($1::jsonb) AS wanted(place int4, "nodeId" text, rules text), LATERAL (
       SELECT json -> 'rules' AS items FROM "NodeDocument"
       WHERE "nodeId" = wanted."nodeId" AND kind = 'rules' AND key = wanted.rules LIMIT 1) file`,
    [JSON.stringify(wanted)],
  );
  return rows;
}

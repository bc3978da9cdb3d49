import { CHECK_STATES_BY_RANK, rankOf } from '@/common/base/check-counts';
import type { ReportedCheckStatus } from '@/common/monitoring/check-status';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';
import {
  hasNewerEntry,
  type InactiveTable,
  saveInactive,
} from '@/server/fleet/nodes/inactive-store';
import {
  currentEpochs,
  INCOMING,
  isNewer,
  ORIGIN_COLUMNS,
  type Origin,
} from '@/server/platform/report-origin';
import { storedExplanation } from '../stored-explanation';
import { STATUS_COLUMNS, toColumns } from './check-columns';
import { inactiveValues } from './inactive-check-sql';

const COUNTS = CHECK_STATES_BY_RANK.map(
  (_, rank) => `(count(*) FILTER (WHERE c.rank = ${rank}))::int4`,
).join(', ');

/** A hash shared by nodes with the same set of applicable checks. */
const SET = `left(encode(sha256(convert_to(
  string_agg(c."check", E'\\n' ORDER BY c."check" COLLATE "C"), 'UTF8')), 'hex'), 32)`;

/**
 * Updates the check counts in node rows, in the transaction that changed the checks, so that fleet
 * views need not read individual checks. With a plain join, PostgreSQL scans the checks of all nodes.
 */
export async function refreshCheckCounts(sql: Sql, nodeIds: readonly string[]): Promise<void> {
  await sql.query(
    `UPDATE "Node" node SET "checkCounts" = counted.counts, "checkSet" = counted.set
     FROM unnest($1::text[]) AS wanted(id), LATERAL (
       SELECT ARRAY[${COUNTS}] AS counts, coalesce(${SET}, '') AS set
       FROM (SELECT "check", rank, applies FROM "NodeCheck" WHERE "nodeId" = wanted.id OFFSET 0) c
       WHERE c.applies
     ) counted
     WHERE node.id = wanted.id AND node.id = ANY($1::text[])
       AND (node."checkCounts", node."checkSet") IS DISTINCT FROM (counted.counts, counted.set)`,
    [nodeIds],
  );
}

export interface ReportedStatuses {
  readonly origin: Origin;
  readonly statuses: readonly ReportedCheckStatus[];
}

/**
 * Saves check statuses in two statements, except outdated ones and those of removed checks. Each
 * node may appear only once.
 */
export async function saveStatuses(sql: Sql, reported: readonly ReportedStatuses[]): Promise<void> {
  const split = reported.map(({ origin, statuses }) => {
    const values = new Map<string, readonly unknown[]>();
    const rows: object[] = [];
    for (const [check, status] of new Map(statuses.map((one) => [one.check, one]))) {
      const inactive = inactiveValues(status);
      if (inactive === undefined) rows.push(rowOf(status));
      else values.set(check, inactive);
    }
    return { origin, values, rows };
  });
  const some = split.filter(({ rows }) => rows.length > 0);
  const incoming = some.map(({ origin, rows }) => ({ ...origin, statuses: rows }));
  if (some.length > 0) await sql.query(SAVE, [JSON.stringify(incoming), currentEpochs(some)]);
  await saveInactive(sql, INACTIVE, split);
}

function rowOf({ check, explanationJson, ...status }: ReportedCheckStatus): object {
  return {
    check,
    pack: check.split('.', 1)[0] ?? '',
    rank: rankOf(status.state),
    ...toColumns(status),
    explanation: storedExplanation(explanationJson),
  };
}

/** The updated columns. The row key is the node and check. */
const COLUMNS = Object.entries({
  pack: 'text',
  rank: 'int2',
  ...STATUS_COLUMNS,
  explanation: 'jsonb',
});

const NAMES = COLUMNS.map(([name]) => `"${name}"`);

/** A restarted agent reports a problem before its explanation, so the previous one is kept. */
const EXPLANATION = `COALESCE(excluded.explanation, CASE
    WHEN "NodeCheck".state = excluded.state AND "NodeCheck".since = excluded.since
    THEN "NodeCheck".explanation END)`;

const newValueOf = (name: string) =>
  `${name} = ${name === '"explanation"' ? EXPLANATION : `excluded.${name}`}`;

const CURRENT = '($2::jsonb ->> excluded."nodeId")';

/** As for documents, the key lists are looked up by node. */
const NEWER_LIST = `(SELECT json FROM "NodeDocument" list
  WHERE list."nodeId" = incoming."nodeId" AND list.kind IS NOT DISTINCT FROM 'check'
    AND list.key = '${ALL_KEYS}'
    AND NOT ${isNewer({ epoch: 'list.epoch', sequence: 'list.sequence' }, INCOMING)})`;

const INACTIVE: InactiveTable = {
  kind: 'check',
  acceptedEntries: `entries - ARRAY(
    SELECT key FROM jsonb_object_keys(entries) key WHERE NOT ${NEWER_LIST} ? key)`,
  replaceRows: `replaced AS (DELETE FROM "NodeCheck" own USING incoming
    WHERE own."nodeId" = ANY($3::text[]) AND own."nodeId" = incoming."nodeId"
      AND entries ? own."check"
      AND ${isNewer({ epoch: 'own.epoch', sequence: 'own.sequence' }, INCOMING)})`,
};

const SAVE = `WITH incoming AS MATERIALIZED (
    SELECT incoming.*, ${NEWER_LIST} AS "newerList"
    FROM jsonb_to_recordset($1::jsonb) AS incoming(${ORIGIN_COLUMNS}, statuses jsonb)
  )
  INSERT INTO "NodeCheck" ("nodeId", "check", ${NAMES.join(', ')}, "softSince", epoch, sequence)
  SELECT incoming."nodeId", reported."check", ${NAMES.map((name) => `reported.${name}`).join(', ')},
    CASE WHEN reported."softState" IS NULL THEN NULL ELSE reported."lastResultAt" END,
    incoming.epoch, incoming.sequence
  FROM incoming, jsonb_to_recordset(incoming.statuses)
    AS reported("check" text, ${COLUMNS.map(([name, type]) => `"${name}" ${type}`).join(', ')})
  WHERE ("newerList" IS NULL OR "newerList" ? reported."check")
    AND NOT ${hasNewerEntry('check', 'reported."check"')}
  ON CONFLICT ("nodeId", "check") DO UPDATE
  SET ${NAMES.map(newValueOf).join(', ')},
    "softSince" = CASE WHEN excluded."softAttempt" > "NodeCheck"."softAttempt"
      THEN "NodeCheck"."softSince" ELSE excluded."softSince" END,
    epoch = excluded.epoch, sequence = excluded.sequence
  WHERE ${isNewer(
    { epoch: '"NodeCheck".epoch', sequence: '"NodeCheck".sequence' },
    { epoch: 'excluded.epoch', sequence: 'excluded.sequence', current: CURRENT },
  )}`;

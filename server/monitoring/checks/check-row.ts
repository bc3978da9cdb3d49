import { z } from 'zod';
import {
  isIntentional,
  type Suppression,
  suppressionText,
} from '@/common/alerting/engine/suppression';
import { PROBLEM_STATES, rankOf } from '@/common/base/check-counts';
import type { SoftStatus } from '@/common/monitoring/check-status';
import type { CheckTraits } from '@/common/monitoring/check-traits';
import type { CheckRow, SoftResult } from '@/common/monitoring/check-view';
import { resolveTraits } from '@/common/monitoring/legacy-meaning';
import { checkDefinitionSql } from '@/server/db/document-sql';
import { HANDLED_CHECKS } from '@/server/fleet/nodes/handling-queries';
import { type StoredStatusFields, statusFieldsOf } from '@/server/fleet/nodes/node-row';
import { statusColumns } from '@/server/fleet/nodes/status-sql';
import { utcText } from '@/server/platform/utc-text';
import { fromColumns, STATUS_COLUMNS, type StatusColumns } from './check-columns';
import type { SortedRow } from './check-order';

/** Ranks up to this one are problems. */
export const LAST_PROBLEM = Math.max(...PROBLEM_STATES.map(rankOf));

const STATUS_NAMES = Object.keys(STATUS_COLUMNS).map((name) => `c."${name}"`);

const DEFINITION = checkDefinitionSql(
  `jsonb_build_object('attempts', json->'attempts', 'forMs', json->'forMs', 'traits', json->'traits')`,
  'c',
);

/** The columns of "NodeCheck" c and the displayed columns of its node n. */
export const CHECK_COLUMNS = `c."nodeId", n.name AS "nodeName", ${statusColumns('n')},
  c."check", c.pack, c.rank, c."softSince", ${STATUS_NAMES.join(', ')},
  CASE WHEN c."softState" IS NOT NULL OR c.rank <= ${LAST_PROBLEM} THEN ${DEFINITION} END AS definition,
  CASE WHEN c.rank <= ${LAST_PROBLEM} THEN (
    SELECT member.hold
    FROM "AlertMember" member JOIN "AlertIncident" incident ON incident.id = member."incidentId"
    WHERE member."nodeId" = c."nodeId" AND member."check" = c."check"
      AND member.severity <> 'ok' AND NOT incident."isSettled"
    ORDER BY c.items IS NOT NULL AND member.hold IS NOT NULL, incident.id DESC LIMIT 1
  ) END AS hold,
  CASE WHEN c.rank <= ${LAST_PROBLEM} THEN (
    SELECT handling FROM ${HANDLED_CHECKS} handled
    WHERE handled."nodeId" = c."nodeId" AND handled."check" = c."check"
  ) END AS handling`;

export interface StoredCheck extends SortedRow, StoredStatusFields, StatusColumns {
  readonly pack: string;
  readonly softSince: Date | null;
  /** Loaded only for problems and unconfirmed results. */
  readonly definition: { readonly traits: CheckTraits | null } | null;
  /** A problem's suppression at the last alert evaluation. */
  readonly hold: Suppression | null;
  readonly handling: CheckRow['handling'];
}

export function checkRow(stored: StoredCheck): CheckRow {
  const status = fromColumns(stored);
  return {
    nodeId: stored.nodeId,
    nodeName: stored.nodeName,
    ...statusFieldsOf(stored),
    check: stored.check,
    pack: stored.pack,
    ...status,
    soft: status.soft && softOf(stored, status.soft),
    ...(stored.rank <= LAST_PROBLEM && {
      traits: resolveTraits(stored.check, stored.definition?.traits),
    }),
    handling: stored.handling,
    held:
      stored.hold !== null && isIntentional(stored.hold)
        ? suppressionText(stored.hold, utcText)
        : '',
  };
}

const patience = z.object({ attempts: z.number(), forMs: z.number() });

function softOf({ softSince, definition }: StoredCheck, soft: SoftStatus): SoftResult {
  const reported = patience.safeParse(definition).data;
  return {
    ...soft,
    sinceMs: softSince?.getTime() ?? null,
    attempts: reported?.attempts ?? null,
    forMs: reported?.forMs ?? null,
  };
}

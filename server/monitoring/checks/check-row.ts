import { z } from 'zod';
import {
  isIntentional,
  type Suppression,
  suppressionText,
} from '@/common/alerting/engine/suppression';
import { PROBLEM_STATES, rankOf } from '@/common/base/check-counts';
import {
  CHECK_STATES,
  type CheckState,
  RESULT_STATES,
  type ResultState,
} from '@/common/base/check-state';
import type { CheckRow, SoftResult } from '@/common/monitoring/check-view';
import { type StoredStatusFields, statusFieldsOf } from '@/server/fleet/nodes/node-row';
import { statusColumns } from '@/server/fleet/nodes/status-sql';
import { utcText } from '@/server/platform/utc-text';
import type { SortedRow } from './check-order';

/** Ranks up to this one are problems. */
export const LAST_PROBLEM = Math.max(...PROBLEM_STATES.map(rankOf));

/** The columns of "NodeCheck" c and the displayed columns of its node n. */
export const CHECK_COLUMNS = `c."nodeId", n.name AS "nodeName", ${statusColumns('n')},
  c."check", c.pack, c.state, c.rank, c.since, c.applies, c.reason, c.output, c."isFlapping",
  c."changePercent", c."softState", c."softAttempt", c."softSince", c."lastResultAt", c."durationMs",
  CASE WHEN c."softState" IS NOT NULL THEN (
    SELECT json FROM "NodeDocument" doc
    WHERE doc."nodeId" = c."nodeId" AND doc.kind = 'check' AND doc.key = c."check"
  ) END AS definition,
  CASE WHEN c.rank <= ${LAST_PROBLEM} THEN (
    SELECT member.hold
    FROM "AlertMember" member JOIN "AlertIncident" incident ON incident.id = member."incidentId"
    WHERE member."nodeId" = c."nodeId" AND member."check" = c."check"
      AND member.severity <> 'ok' AND NOT incident."isSettled"
    ORDER BY incident.id DESC LIMIT 1
  ) END AS hold`;

export interface StoredCheck extends SortedRow, StoredStatusFields {
  readonly pack: string;
  readonly state: string;
  readonly applies: boolean;
  readonly reason: string;
  readonly output: string;
  readonly isFlapping: boolean;
  readonly changePercent: number;
  readonly softState: string | null;
  readonly softAttempt: number | null;
  readonly softSince: Date | null;
  /** Loaded only for unconfirmed results, to show the required number of attempts. */
  readonly definition: unknown;
  /** A problem's suppression at the last alert evaluation. */
  readonly hold: Suppression | null;
  readonly lastResultAt: Date | null;
  readonly durationMs: number | null;
}

export function checkRow(stored: StoredCheck): CheckRow {
  const softState = RESULT_STATES.find((state) => state === stored.softState);
  return {
    nodeId: stored.nodeId,
    nodeName: stored.nodeName,
    ...statusFieldsOf(stored),
    check: stored.check,
    pack: stored.pack,
    state: checkState(stored.state) ?? 'unknown',
    sinceMs: stored.since.getTime(),
    applies: stored.applies,
    reason: stored.reason,
    output: stored.output,
    isFlapping: stored.isFlapping,
    changePercent: stored.changePercent,
    soft: softState === undefined ? null : softOf(stored, softState),
    lastResultMs: stored.lastResultAt?.getTime() ?? null,
    durationMs: stored.durationMs,
    held:
      stored.hold !== null && isIntentional(stored.hold)
        ? suppressionText(stored.hold, utcText)
        : '',
  };
}

const patience = z.object({ attempts: z.number(), forMs: z.number() });

function softOf(
  { softAttempt, softSince, definition }: StoredCheck,
  state: ResultState,
): SoftResult {
  const reported = patience.safeParse(definition).data;
  return {
    state,
    attempt: softAttempt ?? 1,
    sinceMs: softSince?.getTime() ?? null,
    attempts: reported?.attempts ?? null,
    forMs: reported?.forMs ?? null,
  };
}

export function checkState(text: string): CheckState | null {
  return CHECK_STATES.find((state) => state === text) ?? null;
}

import type { AlertMatcher } from '@/common/alerting/alert-matcher';
import { compileMatcher } from '@/common/alerting/engine/matcher';
import { previewSilence } from '@/common/alerting/engine/preview';
import { readCalendar } from '@/common/alerting/engine/silence-calendar';
import { recurrenceWarnings } from '@/common/alerting/recurrence-warnings';
import type { SilenceEdit } from '@/common/alerting/silence';
import type { SilencePreview, SilenceRow } from '@/common/alerting/silence-view';
import type { Sql } from '@/server/db/database';
import { nodeNames } from '@/server/fleet/nodes/node-store';
import { FleetNames } from '@/server/monitoring/fleet-name-queries';
import type { ProblemSource } from '@/server/platform/problem-source';
import { findOpenConditions } from '../open-condition-queries';
import { countNodes, countSuppressed, type StoredSilence } from './silence-store';

const CONDITIONS_SHOWN = 50;

/** Silences for display, with their current effect. */
export async function silenceRows(
  sql: Sql,
  silences: readonly StoredSilence[],
  nowMs: number,
): Promise<readonly SilenceRow[]> {
  const [holding, names] = await Promise.all([
    countSuppressed(sql),
    nodeNames(
      sql,
      silences.flatMap(({ matcher }) => matcher.nodeIds),
    ),
  ]);
  return silences.map(({ createdById: _, formerly: __, ...silence }) => {
    const window = silence.endedMs === null ? readCalendar(silence).next(nowMs) : null;
    return {
      ...silence,
      state: window === null ? 'over' : window.startMs <= nowMs ? 'active' : 'coming',
      window,
      holding: holding.get(silence.id) ?? 0,
      nodeNames: silence.matcher.nodeIds.flatMap((id) => names.get(id) ?? []),
    };
  });
}

/** An item can be renamed after its silence was created, which then suppresses nothing. */
export function withItemWarnings(sql: Sql, rows: readonly SilenceRow[]): Promise<SilenceRow[]> {
  const fleet = new FleetNames(sql);
  return Promise.all(
    rows.map(async (row) => {
      const { items = [] } = row.matcher;
      const warnings = row.state === 'over' ? [] : await fleet.unmatched({ items });
      return warnings.length === 0 ? row : { ...row, warnings };
    }),
  );
}

/**
 * Previews a silence's effect.
 * @throws {AppError} INVALID for an invalid recurrence or group expression
 */
export async function previewOf(
  sql: Sql,
  given: SilenceEdit,
  nowMs: number,
  {
    fleet = new FleetNames(sql),
    sources = [],
  }: { fleet?: FleetNames; sources?: readonly ProblemSource[] },
): Promise<SilencePreview> {
  const edit = { ...given, matcher: await fleet.resolve(given.matcher) };
  const { held, spans } = previewSilence(edit, await findOpenConditions(sql), nowMs);
  const countOf = (name: ProblemSource['name']): Promise<number> =>
    countCovered(
      sql,
      edit.matcher,
      sources.find((source) => source.name === name),
    );
  return {
    nodes: await countNodes(sql, edit.matcher),
    monitors: await countOf('monitor'),
    metricRules: await countOf('metric-rule'),
    conditions: held.slice(0, CONDITIONS_SHOWN),
    conditionsTotal: held.length,
    windows: spans,
    warnings: [...(await fleet.unmatched(edit.matcher)), ...recurrenceWarnings(edit.recurrence)],
  };
}

/** Counts the subjects that a matcher covers, whether or not they are failing. */
async function countCovered(
  sql: Sql,
  matcher: AlertMatcher,
  source: ProblemSource | undefined,
): Promise<number> {
  const matches = compileMatcher({ ...matcher, severities: [] });
  return ((await source?.subjects?.(sql)) ?? []).filter((subject) =>
    matches({ ...subject, severity: 'ok', sinceMs: 0, text: '', isFlapping: false }, 'ok'),
  ).length;
}

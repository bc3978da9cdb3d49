import { readCalendar } from '@/common/alerting/engine/silence-calendar';
import { recurrenceWarnings } from '@/common/alerting/recurrence-warnings';
import type { SilenceEdit } from '@/common/alerting/silence';
import { isSkippedWallTime, momentOf, wallTimeOf } from '@/common/base/zoned-time';
import { createSilenceService } from '@/server/alerting/silences/silence-service';
import { findSilences, type StoredSilence } from '@/server/alerting/silences/silence-store';
import type { Sql } from '@/server/db/database';
import type { FleetNames } from '@/server/monitoring/fleet-name-queries';
import { type ApplyContext, entriesOf, type Located, locating } from './apply-context';
import { differences } from './change-list';
import { invalidAt } from './config-file';
import { durationText, type SilenceEntry } from './config-schema';
import { exportMatch, matcherOf } from './match-config';

interface WithEntry<Silence extends SilenceEdit> {
  readonly silence: Silence;
  /** Its exported form. */
  readonly entry: object;
}

export async function exportSilences(
  sql: Sql,
  fleet: FleetNames,
  nowMs: number,
): Promise<object[]> {
  return (await recurringSilences(sql, fleet, nowMs)).map(({ entry }) => entry);
}

/** One-off silences and those that a node created are not configuration. */
async function recurringSilences(
  sql: Sql,
  fleet: FleetNames,
  nowMs: number,
): Promise<WithEntry<StoredSilence>[]> {
  const silences = (await findSilences(sql, nowMs))
    .filter(
      (one) =>
        one.recurrence !== null && one.createdById === '' && readCalendar(one).next(nowMs) !== null,
    )
    .sort((a, b) => a.reason.localeCompare(b.reason) || a.startsMs - b.startsMs);
  return Promise.all(
    silences.map(async (silence) => ({ silence, entry: await exported(silence, fleet) })),
  );
}

async function exported(silence: SilenceEdit, fleet: FleetNames): Promise<object> {
  const { rule, timeZone = 'UTC' } = silence.recurrence ?? {};
  const start = new Date(wallTimeOf(silence.startsMs, timeZone)).toISOString();
  return {
    reason: silence.reason,
    maintenance: silence.kind === 'maintenance',
    match: await exportMatch(fleet, silence.matcher),
    start: start.replace('T', ' ').replace(/(:00)?\.\d+Z$/, ''),
    timezone: timeZone,
    repeat: rule,
    duration: durationText(silence.durationMs),
    ticket: silence.ticket || undefined,
  };
}

/** A changed silence is ended and replaced, so that its past windows stay as they were. */
export async function applySilences(context: ApplyContext): Promise<void> {
  const { database, files, fleet, changes, clock, by } = context;
  const entries = entriesOf(files, 'silences');
  if (entries === undefined) return;
  const service = createSilenceService(context);
  const nowMs = Math.round(clock.wallMs());
  const { changed, unpaired } = await compare(
    context,
    entries,
    await recurringSilences(database, fleet, nowMs),
  );
  for (const { silence, entry, position } of changed) {
    const before = [...unpaired].find((one) => one.silence.reason === silence.reason);
    if (before !== undefined) {
      unpaired.delete(before);
      await service.end(before.silence.id, by);
    }
    changes.needsSave({ kind: 'silence', name: silence.reason }, before?.entry, entry);
    // A start in the past must not turn earlier downtime into maintenance.
    await locating(position, () =>
      service.create(silence, by, undefined, [{ untilMs: nowMs, durationMs: 0 }]),
    );
  }
  for (const { silence } of unpaired) {
    if (changes.needsDelete({ kind: 'silence', name: silence.reason }))
      await service.end(silence.id, by);
  }
}

/** Pairs identical silences first, because several may have the same reason. */
async function compare(
  context: ApplyContext,
  entries: readonly Located<SilenceEntry>[],
  stored: readonly WithEntry<StoredSilence>[],
) {
  const unpaired = new Set(stored);
  const changed: (WithEntry<SilenceEdit> & { readonly position: string })[] = [];
  for (const located of entries) {
    const silence = await silenceOf(context, located, stored);
    const calendar = await locating(located.at('repeat'), () => readCalendar(silence));
    if (calendar.next(context.clock.wallMs()) === null) {
      context.changes.warn(located.at(), ['This silence has no future window and was skipped.']);
      continue;
    }
    const entry = await exported(silence, context.fleet);
    const same = [...unpaired].find(
      (one) => one.silence.reason === silence.reason && differences(one.entry, entry).length === 0,
    );
    if (same === undefined) changed.push({ silence, entry, position: located.at() });
    else unpaired.delete(same);
    context.changes.warn(located.at(), recurrenceWarnings(silence.recurrence));
  }
  return { changed, unpaired };
}

async function silenceOf(
  context: ApplyContext,
  located: Located<SilenceEntry>,
  stored: readonly WithEntry<StoredSilence>[],
): Promise<SilenceEdit> {
  const { entry, at } = located;
  const { start, timezone: timeZone } = entry;
  if (await locating(at('timezone'), () => isSkippedWallTime(start, timeZone))) {
    throw invalidAt(
      at('start'),
      `Daylight saving time skips this time in ${timeZone}. Start on another day.`,
    );
  }
  return {
    kind: entry.maintenance ? 'maintenance' : 'silence',
    reason: entry.reason,
    ticket: entry.ticket,
    matcher: await matcherOf(
      context,
      located,
      stored.map(({ silence }) => silence.matcher),
    ),
    startsMs: momentOf(start, timeZone),
    durationMs: entry.duration,
    recurrence: { rule: entry.repeat, timeZone },
    endsWhenWell: false,
  };
}

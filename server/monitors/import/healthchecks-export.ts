import type { ExportRow } from './export-row';
import { durationOf, type MonitorDraft, type ToolExport, tagsOf } from './tool-export';

const DAY_SECONDS = 86_400;
const FIELD_ENDS = [59, 23, 31, 12, 7];
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/;

const STATUS_NOTES: Readonly<Record<string, string>> = {
  down: 'It is down in Healthchecks. Here it is pending until its next ping or deadline.',
  new: 'It has never been pinged. Unlike Healthchecks, OpsBro alerts if the first ping is late.',
  paused: 'It stays paused until you resume it. Unlike in Healthchecks, a ping does not.',
};

/** @param checks the list from `/api/v3/checks/`, or from an earlier version of that API */
export function healthchecksExport(checks: readonly ExportRow[]): ToolExport {
  return {
    tool: 'Healthchecks',
    monitors: checks.map((check, index) => ({
      line: index + 1,
      title: check.text('name').trim() || check.text('slug') || 'Unnamed check',
      channelIds: [],
      convert: (draft) => heartbeatOf(check, draft),
    })),
    channels: [],
    notes: [
      'Integrations are not carried over, because the API omits their settings. Add them under Alerts → Channels.',
      'Only URLs with a UUID keep working. Change jobs that ping by slug or by email.',
      'Past pings are not carried over, so each monitor waits a full period for its first.',
    ],
  };
}

function heartbeatOf(check: ExportRow, draft: MonitorDraft): Record<string, unknown> {
  if (check.isOn('filter_http_body'))
    throw new Error(
      'keywords in the request body are not supported. Add a heartbeat monitor, and let the job send its exit code or set a failure pattern',
    );
  const timing = timingOf(check, draft);
  // Older versions have only the URL.
  const [token] = UUID.exec(`${check.text('uuid')} ${check.text('ping_url')}`) ?? [];
  if (token === undefined)
    throw new Error(
      'the export lacks its ping URL, because the API key is read-only. Export it with a read-write key',
    );
  draft.token = token;
  draft.notes.push(...differences(check));
  return {
    type: 'heartbeat',
    ...timing,
    grace: durationOf('grace time', check.number('grace', 3_600), [0, 7 * DAY_SECONDS], draft),
    tags: tagsOf(check.text('tags').split(/\s+/), draft),
    paused: check.text('status') === 'paused',
  };
}

function timingOf(check: ExportRow, draft: MonitorDraft): Record<string, string> {
  const schedule = check.text('schedule').trim();
  if (schedule === '') {
    if (!check.has('timeout')) throw new Error('it has neither a period nor a schedule');
    return { period: durationOf('period', check.number('timeout'), [1, 366 * DAY_SECONDS], draft) };
  }
  // Healthchecks makes the same distinction.
  if (schedule.includes('\n') || schedule.split(/\s+/).length !== 5)
    throw new Error(
      `OnCalendar schedules are not supported (${schedule.slice(0, 100)}). Change it to a cron schedule in Healthchecks, and export again`,
    );
  return { schedule: withRanges(schedule), timezone: check.text('tz') || 'UTC' };
}

/** Healthchecks reads `5/15` as `5-59/15`, and cron does not. */
function withRanges(schedule: string): string {
  return schedule
    .split(/\s+/)
    .map((field, at) => field.replace(/(?<=^|,)(\w+)\//g, `$1-${FIELD_ENDS[at]}/`))
    .join(' ');
}

function differences(check: ExportRow): string[] {
  const status = check.text('status');
  const isHeld = status === 'paused' && check.isOn('manual_resume');
  return [
    Object.hasOwn(STATUS_NOTES, status) && !isHeld && STATUS_NOTES[status],
    check.has('desc') && 'The description is not carried over.',
    check.text('methods') === 'POST' && 'GET and HEAD requests now count as pings too.',
    (check.isOn('filter_subject') || check.isOn('filter_body')) &&
      'It filters emails, but OpsBro receives no pings by email.',
  ].filter((note) => typeof note === 'string');
}

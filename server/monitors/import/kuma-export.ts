import { grouped } from '@/common/base/grouped';
import { ExportRow } from './export-row';
import { kumaChannel } from './kuma-channel';
import { kumaMonitor } from './kuma-monitor';
import { type ExportedMonitor, type ToolExport, tagsOf } from './tool-export';

/** What a monitor refers to, wherever the format stores it. */
interface Links {
  tagsOf(monitor: ExportRow): readonly ExportRow[];
  channelIdsOf(monitor: ExportRow): readonly number[];
}

const CERTIFICATE_DAYS = 21;

/** @param root the JSON backup of Kuma 1, or the tables of either version by name */
export function kumaExport(root: ExportRow, format: 'backup' | 'tables'): ToolExport {
  const isBackup = format === 'backup';
  const rows = root.rows(isBackup ? 'monitorList' : 'monitor').map(migrated);
  const links = isBackup ? BACKUP_LINKS : tableLinks(root);
  const groups = byId(rows.filter((row) => row.text('type') === 'group'));
  const context = { proxies: byId(root.rows('proxy')), certificateDays: certificateDaysOf(root) };

  function monitorOf(row: ExportRow, index: number): ExportedMonitor {
    const above = groupsAbove(row, groups);
    // A group notifies when one of its monitors is down.
    const notifying = [row, ...above.filter((group) => group.isOn('active'))];
    return {
      line: Number(row.text('id')) || index + 1,
      title: row.text('name').trim() || `Monitor ${row.text('id')}`,
      channelIds: notifying.flatMap(links.channelIdsOf),
      convert(draft) {
        const fields = kumaMonitor(row, context, draft);
        const tags = [row, ...above].flatMap(links.tagsOf).map(tagText);
        const isInPausedGroup = above.some((group) => !group.isOn('active'));
        // Kuma shows these as paused, but keeps probing them. Its backup has only the shown state.
        const paused = !row.isOn('active');
        if (isInPausedGroup)
          draft.notes.push(
            paused
              ? 'Its group is paused, and so is the monitor.'
              : 'Its group is paused, but Kuma still probes it, so it is active.',
          );
        const groupNames = above.map((group) => group.text('name'));
        return { ...fields, paused, tags: tagsOf([...groupNames, ...tags], draft) };
      },
    };
  }

  return {
    tool: 'Uptime Kuma',
    monitors: rows
      .filter((row) => row.text('type') !== 'group')
      .map(monitorOf)
      .sort((one, other) => one.line - other.line),
    channels: root.rows(isBackup ? 'notificationList' : 'notification').map(kumaChannel),
    notes: generalNotes(root, rows, isBackup),
  };
}

/**
 * Applies the two migrations of Kuma that enable a setting for existing monitors. The others add
 * columns that are off, or whose defaults the conversions use.
 */
function migrated(row: ExportRow): ExportRow {
  // This column is newer than both and never null, so the export has merely omitted nulls.
  if (row.has('resend_interval')) return row;
  return row.withDefaults({
    auth_method: row.has('basic_auth_user') ? 'basic' : null,
    expiry_notification: true,
  });
}

const BACKUP_LINKS: Links = {
  tagsOf: (monitor) => monitor.rows('tags'),
  channelIdsOf: (monitor) =>
    Object.entries(Object(monitor.json('notificationIDList'))).flatMap(([id, isOn]) =>
      isOn ? Number(id) : [],
    ),
};

function tableLinks(root: ExportRow): Links {
  const tags = byId(root.rows('tag'));
  const [tagged, notified] = ['monitor_tag', 'monitor_notification'].map((table) =>
    grouped(root.rows(table), (link) => link.text('monitor_id')),
  );
  return {
    tagsOf: (monitor) =>
      (tagged?.get(monitor.text('id')) ?? []).map((link) => {
        const name = tags.get(link.text('tag_id'))?.text('name');
        return new ExportRow({ name, value: link.text('value') });
      }),
    channelIdsOf: (monitor) =>
      (notified?.get(monitor.text('id')) ?? []).map((link) => Number(link.text('notification_id'))),
  };
}

function byId(rows: readonly ExportRow[]): ReadonlyMap<string, ExportRow> {
  return new Map(rows.map((row) => [row.text('id'), row]));
}

function tagText(tag: ExportRow): string {
  return [tag.text('name'), tag.text('value')].filter(Boolean).join(':');
}

/** Nearest first. */
function groupsAbove(row: ExportRow, groups: ReadonlyMap<string, ExportRow>): ExportRow[] {
  const above: ExportRow[] = [];
  let group = groups.get(row.text('parent'));
  while (group !== undefined && !above.includes(group)) {
    above.push(group);
    group = groups.get(group.text('parent'));
  }
  return above;
}

/** Kuma notifies at several thresholds, and a monitor warns from the first. */
function certificateDaysOf(root: ExportRow): number {
  const setting = root.rows('setting').find((row) => row.text('key') === 'tlsExpiryNotifyDays');
  const days = [setting?.json('value')].flat().filter((one) => typeof one === 'number');
  return days.length === 0 ? CERTIFICATE_DAYS : Math.min(365, Math.max(...days));
}

function generalNotes(
  root: ExportRow,
  monitors: readonly ExportRow[],
  isBackup: boolean,
): string[] {
  const listed = (rows: readonly ExportRow[], column: string, note: string): string[] =>
    rows.length === 0 ? [] : [`${note}: ${rows.map((row) => `"${row.text(column)}"`).join(', ')}.`];
  const ofType = (type: string): ExportRow[] => monitors.filter((row) => row.text('type') === type);
  const [file] = root.rows('file');
  const age = file?.has('lastHeartbeat')
    ? ` Its last heartbeat is from ${file.text('lastHeartbeat').slice(0, 16)} UTC.`
    : '';
  return [
    ...(file?.isOn('mayLackLog')
      ? [
          `If Kuma was running when this file was copied, it lacks the latest changes, which were in kuma.db-wal.${age} To be sure, stop Kuma and copy it again.`,
        ]
      : []),
    ...listed(ofType('group'), 'name', 'Groups became tags, without a status of their own'),
    ...(ofType('push').length > 0
      ? [
          'Push monitors are pending until their first heartbeat here. Point Kuma’s host name to OpsBro before their period ends.',
        ]
      : []),
    ...(monitors.some((row) => row.isOn('domain_expiry_notification'))
      ? ['The expiry of domain names is not monitored.']
      : []),
    ...listed(
      root.rows('maintenance').filter((row) => row.isOn('active')),
      'title',
      'Maintenance windows are not carried over. Add them as silences',
    ),
    ...listed(
      root.rows('status_page'),
      'title',
      'Status pages are not carried over. Publish their monitors on the OpsBro status page',
    ),
    isBackup
      ? 'The backup has no history, maintenance windows, status pages, users or API keys.'
      : 'History, users and API keys are not carried over.',
  ];
}

import { nodeIdOf } from '@/agent/uplink/server-api/node-id';
import type { CallServer } from '@/agent/uplink/server-api/server-call';
import type { IncidentRow } from '@/common/alerting/incident';
import { formatDuration, parseDuration } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';

const SHOWN_MAX = 30;

/** All open alerts, most severe first. */
export async function openAlerts(call: CallServer): Promise<string> {
  const { rows, total } = await call<{ rows: readonly IncidentRow[]; total: number }>(
    'query',
    'alerts.list',
    { limit: SHOWN_MAX },
  );
  const lines = rows.map(({ id, title, ack, held }) => {
    const handling = ack === null ? held : `acknowledged by ${ack.by}`;
    return `#${id} ${title}${handling === '' ? '' : ` (${handling})`}`;
  });
  if (total > rows.length) lines.push(`and ${total - rows.length} more`);
  return lines.join('\n') || 'No open alerts.';
}

/**
 * @param words such as `42 making room`
 * @param user the sender's Slack ID
 */
export async function acknowledgeAlert(
  words: string,
  user: string,
  call: CallServer,
): Promise<string> {
  const [, id = '', comment = ''] = /^#?(\d+)\s*(.*)$/s.exec(words) ?? [];
  if (id === '') return 'Expected an alert number, such as: ack 42 freeing disk space';
  const note = [comment, `(${user} in Slack)`].filter(Boolean).join(' ');
  await call('mutation', 'alerts.acknowledge', { id, comment: note });
  return `Acknowledged #${id}. Reminders are sent at most weekly.`;
}

/**
 * @param words such as `web-1 30m kernel upgrade`
 * @param user the sender's Slack ID
 */
export async function silenceNode(words: string, user: string, call: CallServer): Promise<string> {
  const [node = '', span = '', ...reason] = words.split(/\s+/);
  const durationMs = parseDuration(span);
  if (durationMs === undefined || durationMs < 60_000 || reason.length === 0) {
    return 'Expected a node, a duration and a reason, such as: silence web-1 30m kernel upgrade';
  }
  await call('mutation', 'silences.create', {
    kind: 'maintenance',
    matcher: { nodeIds: [await nodeIdOf(node, call)] },
    startsMs: systemClock.wallMs(),
    durationMs,
    reason: `${reason.join(' ')} (${user} in Slack)`,
  });
  return `Silenced ${node} for ${formatDuration(durationMs)}.`;
}

import { z } from 'zod';
import { isNodeless } from '@/common/alerting/problem-sources';
import type { SilencePreview } from '@/common/alerting/silence-view';
import { formatDuration } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { formatExact } from '@/common/base/format';
import { localTimeZone } from '@/common/base/time-zone';
import { type AlertClient, openAlertClient, type SilenceRequest } from '../../alert-client';
import { defineCommand } from '../../define-command';
import { durationOption } from '../../duration-option';
import { jsonOption } from '../../json-option';
import { silenceTimes } from '../../silence-times';

export default defineCommand({
  path: 'alerts silence',
  summary: 'Silence a node for maintenance.',
  options: {
    node: z.string().optional().describe('Node name. Default: this node. Others need a token.'),
    role: z
      .array(z.string())
      .default([])
      .describe('Role, such as web.shop or web.*. Needs a token.'),
    group: z
      .string()
      .default('')
      .describe('Group or expression, such as "web & !db". Needs a token.'),
    check: z
      .array(z.string())
      .default([])
      .describe('Checks, such as linux.memory or linux.*. Needs a token.'),
    item: z
      .array(z.string().min(1).max(200))
      .default([])
      .describe('Items of checks, such as /data or cron.service. Needs a token.'),
    for: durationOption.default(3_600_000).describe('Duration. Default: 1h.'),
    from: z.string().optional().describe('Start time, such as "2027-01-03 22:00". Needs a token.'),
    repeat: z
      .string()
      .optional()
      .describe(
        'Recurrence: daily, workdays, weekly, monthly or an RFC 5545 rule such as "FREQ=MONTHLY;BYDAY=2TU". Needs a token.',
      ),
    timeZone: z
      .string()
      .default(localTimeZone)
      .describe('Time zone, such as Europe/Paris. Default: local.'),
    unplanned: z
      .boolean()
      .default(false)
      .describe('Unplanned outage: counts against availability and is not marked as maintenance.'),
    json: jsonOption,
  },
  arguments: { reason: z.array(z.string()).min(1, 'a reason is required').describe('Reason.') },
  async run({ options, arguments: { reason }, out, ...tools }) {
    const {
      role,
      group,
      check,
      for: durationMs,
      from,
      repeat,
      timeZone,
      unplanned,
      json,
    } = options;
    const { warnings: timeWarnings, ...times } = silenceTimes({ from, repeat, timeZone });
    const client = openAlertClient(tools);
    const hasFilter = role.length > 0 || group !== '';
    const node = options.node ?? (hasFilter || (await haveNoNode(check, client)) ? undefined : '.');
    const kind = unplanned ? 'silence' : 'maintenance';
    const request = {
      kind,
      node,
      roles: role,
      group,
      checks: check,
      items: options.item,
      durationMs,
      times,
      reason: reason.join(' '),
    } as const;
    const { id, warnings: serverWarnings = [] } = await client.silence(request);
    const warnings = [...new Set([...timeWarnings, ...serverWarnings])];
    if (json) {
      out.json({ id, ...(warnings.length > 0 && { warnings }) });
      return 0;
    }
    for (const warning of warnings) out.error(`Warning: ${warning}`);
    // A typed time may carry its own zone, so the confirmation shows it as it was read.
    const start = times.startsMs && ` from ${formatExact(times.startsMs, timeZone)}`;
    const when = [start, repeat && `, repeating ${repeat} in ${timeZone}`].filter(Boolean);
    const span = `for ${formatDuration(durationMs)}${when.join('')}`;
    const counting = unplanned ? '' : ', excluded from availability';
    const end = `Expire it with "opsbro alerts unsilence ${id}".`;
    out.line(`Silenced ${whatOf(request)} ${span}${counting}. ${end}`);
    return 0;
  },
});

/** Asks the server, because a custom check with such a name must not be silenced on every node. */
async function haveNoNode(checks: readonly string[], client: AlertClient): Promise<boolean> {
  if (checks.length === 0 || !checks.every(isNodeless)) return false;
  const input = { matcher: { checks }, reason: 'preview', durationMs: 60_000 };
  try {
    return (await client.server()<SilencePreview>('query', 'silences.preview', input)).nodes === 0;
  } catch (error) {
    // A token that cannot read keeps the default, and the server warns if that matches nothing.
    if (AppError.is(error) && error.code === 'FORBIDDEN') return false;
    throw error;
  }
}

function whatOf({ node, roles, group, checks, items = [] }: SilenceRequest): string {
  const named = node === '.' ? 'this node' : (node ?? 'nodes');
  const played = roles.length > 0 && `with role ${roles.join(' or ')}`;
  const name = [named, group !== '' && `in ${group}`, played].filter(Boolean).join(' ');
  const what = [items.join(', '), checks.join(', ')].filter(Boolean).join(' of ');
  if (name === 'nodes' && what !== '') return what;
  return what === '' ? name : `${what} on ${name}`;
}

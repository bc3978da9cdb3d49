import type { ChannelRow } from '@/common/alerting/channel';
import { formatAge, formatCount } from '@/common/base/format';

type FailingChannel = Pick<ChannelRow, 'name' | 'trouble' | 'waiting'>;

/** Summarises how long a channel has been failing and how many messages are queued. */
export function failureText({ name, trouble, waiting }: FailingChannel, nowMs: number): string {
  const age = formatAge(Math.max(1_000, nowMs - (trouble?.sinceMs ?? nowMs)));
  const failed = `Channel ${name} has been failing for ${age}`;
  if (waiting === 0) return `${failed}.`;
  return `${failed}: ${formatCount(waiting)} ${waiting === 1 ? 'message queued' : 'messages queued'}.`;
}

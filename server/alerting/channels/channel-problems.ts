import { checkOf, checkWord, externalSubject } from '@/common/alerting/problem-sources';
import type { ProblemSource } from '@/server/platform/problem-source';
import { listChannels, type StoredChannel } from './channel-store';

/** How long a channel may fail before the others are notified. */
const CHANNEL_FAILURE_MS = 300_000;

export function channelSubject({ id, name }: StoredChannel): ReturnType<typeof externalSubject> {
  return externalSubject(`channel-${id}`, checkOf('channel', checkWord(name)));
}

export function failureText(name: string, reason: string): string {
  return `Channel “${name}” is failing: ${reason}`;
}

export const channelProblems: ProblemSource = {
  name: 'channel',
  list: async ({ sql, nowMs }) =>
    (await listChannels(sql)).flatMap((channel) => {
      const { name, isOn, trouble } = channel;
      if (!isOn || trouble === null || trouble.sinceMs >= nowMs - CHANNEL_FAILURE_MS) return [];
      const text = failureText(name, trouble.reason);
      return {
        ...channelSubject(channel),
        severity: 'critical',
        sinceMs: trouble.sinceMs,
        title: text,
        text,
      };
    }),
  async recovery({ key }, { sql }) {
    const channel = (await listChannels(sql)).find((one) => channelSubject(one).key === key);
    const isWorking = channel?.isOn && channel.trouble === null;
    return isWorking
      ? { text: `a notification was delivered to channel “${channel.name}”` }
      : undefined;
  },
};

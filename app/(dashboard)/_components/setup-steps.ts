import type { ChannelRow } from '@/common/alerting/channel';
import { formatPlural } from '@/common/base/format';
import type { NodeRow } from '@/common/fleet/node';

export type ChannelProgress = 'none' | 'disabled' | 'untested' | 'working';

export interface SetupStep {
  readonly isDone: boolean;
  readonly href: string;
  readonly label: string;
  readonly text: string;
}

interface SetupState {
  readonly channel: ChannelProgress;
  readonly monitors: number;
  readonly nodes: readonly Pick<NodeRow, 'admission' | 'deviceState' | 'lastReportMs'>[];
  /** Of the whole fleet. `nodes` can be a part of it, but is updated sooner. */
  readonly agents?: number;
}

/** A channel works if it is enabled and has delivered a notification or a test. */
export function channelProgress(
  channels: readonly Pick<ChannelRow, 'isOn' | 'deliveredMs'>[],
): ChannelProgress {
  const enabled = channels.filter(({ isOn }) => isOn);
  if (enabled.some(({ deliveredMs }) => deliveredMs !== null)) return 'working';
  if (enabled.length > 0) return 'untested';
  return channels.length > 0 ? 'disabled' : 'none';
}

const CHANNEL_TEXTS: Readonly<Record<ChannelProgress, string>> = {
  none: 'Get alerts by email, chat or webhook.',
  disabled: 'No channel is enabled. Enable one and send a test.',
  untested: 'Nothing was delivered yet. Send a test.',
  working: 'A channel has delivered a message.',
};

export function setupSteps({ channel, monitors, nodes, ...fleet }: SetupState): SetupStep[] {
  // The server's own agent is usually the first, so it alone completes nothing.
  const listed = nodes.filter(
    ({ admission, deviceState, lastReportMs }) =>
      admission === 'active' && deviceState === undefined && lastReportMs !== null,
  ).length;
  const agents = Math.max(listed, fleet.agents ?? 0);
  return [
    {
      isDone: channel === 'working',
      href: '/alerts/channels',
      label: 'Set up a notification channel',
      text: CHANNEL_TEXTS[channel],
    },
    {
      isDone: monitors > 0,
      href: '/monitors?add=http',
      label: 'Create a monitor',
      text:
        monitors > 0
          ? `${formatPlural(monitors, 'monitor')} created.`
          : 'Watch a website, port or cron job.',
    },
    {
      isDone: agents > 1,
      href: '/?add=true',
      label: agents === 0 ? 'Add a node' : 'Add a second node',
      text:
        agents > 1
          ? `${formatPlural(agents, 'node')} added.`
          : 'One command installs the agent on another host.',
    },
  ];
}

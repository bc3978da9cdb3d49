import type { AlertMessage } from '@/common/alerting/alert-message';
import type { ChannelKindName } from '@/common/alerting/channels/channel-kind';
import type { Threads } from '@/common/alerting/channels/channel-request';
import type { ChannelSettings } from '@/common/alerting/channels/channel-settings';
import { DEFAULT_TEXTS } from '@/common/alerting/channels/text/default-texts';
import { type DeliveryTools, deliver } from './deliver';
import { type DeliveryOutcome, misconfigured } from './delivery-outcome';

/** A channel with everything needed for delivery. */
export interface OpenChannel {
  readonly id: string;
  readonly settings: ChannelSettings;
  /** Threads started by earlier messages. */
  readonly threads?: Threads;
  /** See `DeliveryTerms`. */
  readonly mutesRecovery?: boolean | undefined;
}

/** Delivers a message with a timeout of seconds. Failures are returned, not thrown. */
export type ChannelSender = (
  channel: OpenChannel,
  message: AlertMessage,
) => Promise<DeliveryOutcome>;

export function createChannelSender(shared: Omit<DeliveryTools, 'threads'>): ChannelSender {
  return async ({ id, settings, threads = {}, mutesRecovery }, message) => {
    const tools = { ...shared, channelId: id, mutesRecovery };
    const outcome = await deliver(settings, message, { ...tools, threads });
    if (outcome.is !== 'refused') return outcome;
    // A closed or deleted thread must not lose the message.
    const again =
      Object.keys(threads).length === 0 ? outcome : await deliver(settings, message, tools);
    if (again.is !== 'refused' || CUSTOM_RECEIVERS.includes(settings.kind)) return again;
    return inOneLine(settings, message, again, tools);
  };

  /** Distinguishes an oversized message from a channel that rejects everything. */
  async function inOneLine(
    { kind, values }: ChannelSettings,
    message: AlertMessage,
    refused: DeliveryOutcome,
    tools: DeliveryTools,
  ): Promise<DeliveryOutcome> {
    const { subject } = DEFAULT_TEXTS;
    const short = { kind, values: { ...values, subject, short: subject, long: subject } };
    const outcome = await deliver(short, message, tools);
    if (outcome.is === 'refused') return misconfigured(refused.response);
    if (outcome.is === 'failed') return outcome;
    return { ...outcome, response: `Delivered as a one-line summary. ${refused.response}` };
  }
}

/** Custom receivers, which may deliberately reject one message and accept the next. */
const CUSTOM_RECEIVERS: readonly ChannelKindName[] = ['webhook', 'exec'];

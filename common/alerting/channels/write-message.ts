import type { AlertMessage } from '../alert-message';
import type { ChannelPreview } from '../channel';
import { DETAILED_MAX } from '../engine/detailed';
import { CHANNEL_KINDS } from './channel-kinds';
import type { ChannelRequest, Threads } from './channel-request';
import type { ChannelSettings } from './channel-settings';
import { inBytes } from './text/marked-text';
import { messageTexts, textProblems } from './text/message-texts';

export interface WriteOptions {
  readonly channelId?: string | undefined;
  /** Threads started by this channel's earlier messages; see `ResponseVerdict`. */
  readonly threads?: Threads;
  /** See `DeliveryTerms`. */
  readonly mutesRecovery?: boolean | undefined;
  /** IANA name for formatting times. Default: UTC. */
  readonly timeZone?: string | undefined;
}

/** Renders a message for a channel. */
export function writeMessage(
  { kind, values }: ChannelSettings,
  message: AlertMessage,
  { threads = {}, timeZone, channelId, mutesRecovery }: WriteOptions = {},
): readonly ChannelRequest[] {
  const worst = ofTheWorst(message);
  const textsOf = (part: AlertMessage) => messageTexts(part, { templates: values, timeZone });
  const texts = textsOf(worst);
  return CHANNEL_KINDS[kind].requests({
    message: worst,
    values,
    texts,
    textsOf,
    threads,
    channelId,
    mutesRecovery,
  });
}

/** Channels that receive every incident get split messages, which stay below this limit. */
function ofTheWorst(message: AlertMessage): AlertMessage {
  const { incidents, leftOut } = message;
  if (incidents.length <= DETAILED_MAX) return message;
  return {
    ...message,
    incidents: incidents.slice(0, DETAILED_MAX),
    leftOut: leftOut + incidents.length - DETAILED_MAX,
  };
}

/** Previews the text that recipients would see. */
export function previewMessage(
  { kind, values }: ChannelSettings,
  message: AlertMessage,
  { timeZone }: WriteOptions = {},
): ChannelPreview {
  const options = { templates: values, timeZone };
  const texts = messageTexts(message, options);
  const sent = CHANNEL_KINDS[kind].texts;
  const medium = inBytes(100_000);
  return {
    subject: sent.includes('subject') ? texts.subject(300) : '',
    text: sent.includes('short') ? texts.short(medium) : texts.long(medium),
    problems: textProblems(message, options),
  };
}

import { z } from 'zod';

const word = z.string().max(200);

/** A Socket Mode envelope. Only messages to the bot are parsed further. */
const envelope = z.looseObject({
  type: word,
  envelope_id: word.optional(),
  payload: z.looseObject({ event_id: word.optional(), event: z.unknown().optional() }).optional(),
});

const writtenEvent = z.looseObject({
  type: z.enum(['app_mention', 'message']),
  /** `im` for a direct message. */
  channel_type: word.optional(),
  /** Set for edits, deletions and joins. */
  subtype: word.optional(),
  bot_id: word.optional(),
  user: word,
  channel: word,
  ts: word,
  thread_ts: word.optional(),
  text: z.string().max(40_000),
});

export interface SlackEnvelope {
  readonly type: string;
  /** Must be acknowledged immediately. An envelope without an ID needs no acknowledgement. */
  readonly id: string | undefined;
  readonly written: WrittenToBot | undefined;
}

/** A message to the bot. */
export interface WrittenToBot {
  /** Unchanged on redelivery. */
  readonly eventId: string;
  readonly user: string;
  readonly channel: string;
  /** The thread to reply in; undefined for a direct message. */
  readonly thread: string | undefined;
  /** The user's text without the mention. */
  readonly text: string;
}

/** @returns undefined for an invalid envelope */
export function readEnvelope(text: string): SlackEnvelope | undefined {
  const parsed = envelope.safeParse(jsonOf(text));
  if (!parsed.success) return undefined;
  const { type, envelope_id: id, payload } = parsed.data;
  const event = type === 'events_api' ? writtenEvent.safeParse(payload?.event).data : undefined;
  return { type, id, written: event && writtenOf(event, payload?.event_id ?? event.ts) };
}

function writtenOf(event: z.infer<typeof writtenEvent>, eventId: string): WrittenToBot | undefined {
  const isAlone = event.channel_type === 'im';
  const isForBot = event.type === 'app_mention' || isAlone;
  // Ignore messages from bots, including this one.
  if (!isForBot || event.bot_id !== undefined || event.subtype !== undefined) return undefined;
  const thread = event.thread_ts ?? (isAlone ? undefined : event.ts);
  return { eventId, user: event.user, channel: event.channel, thread, text: plain(event.text) };
}

/** Slack writes `<@U1>` for a mention, `<http://x.opsbro|x.opsbro>` for a name, and `&amp;` for &. */
function plain(text: string): string {
  return text
    .replace(/<@[^>]*>/g, ' ')
    .replace(/<[^|>]*\|([^>]*)>/g, '$1')
    .replace(/<(?:https?:\/\/)?([^>]*)>/g, '$1')
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&amp;', '&')
    .trim();
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

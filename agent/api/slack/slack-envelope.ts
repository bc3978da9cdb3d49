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
  /** `im` for a message to the bot alone. */
  channel_type: word.optional(),
  /** Of what was changed, deleted, joined. */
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
  /** To be said back at once; what has none wants no answer. */
  readonly id: string | undefined;
  readonly written: WrittenToBot | undefined;
}

/** A message to the bot. */
export interface WrittenToBot {
  /** The same when Slack says it again. */
  readonly eventId: string;
  readonly user: string;
  readonly channel: string;
  /** Where the answer belongs; undefined in a conversation of two. */
  readonly thread: string | undefined;
  /** As the person wrote it, without the mention. */
  readonly text: string;
}

/** @returns undefined for what is no envelope */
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
  // What bots say, this one too, is no question.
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

import type { Json } from '@/common/base/json';
import type { ChannelKind } from '../channel-kind';
import { type Delivery, postJson, textIn, threadOf, threadsFrom } from '../channel-request';
import { parameterOf, queryText } from '../channel-url';
import { withHeadline } from '../text/headline';
import { htmlText } from '../text/html-text';

export const telegram: ChannelKind = {
  name: 'telegram',
  label: 'Telegram',
  help: 'Sends messages to a user, group or channel through a bot.',
  schemes: ['telegram', 'tgram'],
  texts: ['subject', 'long'],
  fields: [
    {
      name: 'token',
      label: 'Bot token',
      help: 'Send /newbot to @BotFather to get a token.',
      example: '110201543:AAHd…',
      isSecret: true,
      form: /^\d+:[\w-]+$/,
      expected: 'a token such as 110201543:AAHd…',
    },
    {
      name: 'chat',
      label: 'Chat',
      help: 'The chat ID, or a channel’s @name. Send the bot a message in that chat first.',
      example: '-1001234567890',
      form: /^(-?\d+|@\w+)$/,
      expected:
        'one ID such as -1001234567890, or a name such as @alerts; create one channel per chat',
    },
    {
      name: 'topic',
      label: 'Topic',
      help: 'The topic ID in a forum group.',
      example: '42',
      isOptional: true,
      form: /^\d+$/,
      expected: 'a numeric ID',
    },
  ],
  read(url) {
    // `id:token@telegram?chats=…`, or `id:token/chat/chat`.
    const [, short, chats = ''] = /^\/\/(\d+:[\w-]+)\/([^?#@]*)/.exec(url.rest) ?? [];
    const topic = parameterOf(url, 'topic', 'thread');
    if (short !== undefined)
      return { token: short, chat: chats.split('/').filter(Boolean).join(), topic };
    const chat = parameterOf(url, 'chats', 'channels', 'to');
    return { token: `${url.user}:${url.password}`, chat, topic };
  },
  write({ token = '', chat = '', topic = '' }) {
    return `telegram://${token}@telegram${queryText({ chats: chat, topic })}`;
  },
  target: ({ chat = '' }) => chat,
  requests,
};

const SIGNS = { critical: '🔴', warning: '🟠', unknown: '⚪', ok: '🟢' } as const;

/** Incident updates are replies to the first message. */
function requests(delivery: Delivery) {
  const { message, values, texts } = delivery;
  const { token = '', chat = '', topic = '' } = values;
  const subject = texts.subject(300);
  const text = texts.long({
    write: (lines) => `${SIGNS[message.severity]} ${htmlText(withHeadline(lines, subject))}`,
    // Markup is exempt from the limit, but is counted to be safe.
    fits: (written) => written.length <= 4_096,
  });
  const first = threadOf(delivery);
  const reply = { message_id: Number(first), allow_sending_without_reply: true };
  const body = {
    chat_id: chat,
    ...(topic !== '' && { message_thread_id: Number(topic) }),
    text,
    parse_mode: 'HTML',
    link_preview_options: { is_disabled: true },
    disable_notification: message.kind === 'reminder',
    ...(first === undefined ? {} : { reply_parameters: reply }),
  };
  const request = postJson(`https://api.telegram.org/bot${token}/sendMessage`, body);
  const evaluate = (answer: Json) => threadsFrom(delivery, textIn(answer, 'result', 'message_id'));
  const findFix = (answer: Json) => fixOf(answer, first !== undefined);
  return [{ ...request, evaluateResponse: evaluate, findFix }];
}

/** Telegram reports these faults of a chat with HTTP 400. */
function fixOf(answer: Json, isReply: boolean): string | undefined {
  const chat = textIn(answer, 'parameters', 'migrate_to_chat_id') ?? '';
  if (/^-?\d{1,20}$/.test(chat)) return `The group became a supergroup; change “Chat” to ${chat}`;
  const description = textIn(answer, 'description') ?? '';
  if (/chat not found/i.test(description)) {
    return 'The bot cannot find the chat; check “Chat” and add the bot to it';
  }
  if (/not enough rights/i.test(description)) {
    return 'The bot is restricted; allow it to send messages in the chat';
  }
  // A reply may fail because of its own topic, and is then sent again as a new message.
  if (!isReply && /topic_closed|thread not found/i.test(description)) {
    return 'The topic is closed or deleted; reopen it or change “Topic”';
  }
  return undefined;
}

import type { Json } from '@/common/base/json';
import type { ChannelKind, ChannelValues } from '../channel-kind';
import {
  type Delivery,
  postJson,
  type ResponseVerdict,
  shouldBroadcast,
  textIn,
  threadOf,
  threadsFrom,
} from '../channel-request';
import type { ChannelUrl } from '../channel-url';
import { COLOURS } from '../colours';
import { withHeadline } from '../text/headline';
import { isPlain, type Line } from '../text/marked-text';
import type { Medium } from '../text/message-texts';

const HOOKS = 'https://hooks.slack.com/services/';

export const slack: ChannelKind = {
  name: 'slack',
  label: 'Slack',
  help: 'Posts to Slack. A bot uses one thread per alert; an incoming webhook is quicker to set up.',
  schemes: ['slack'],
  texts: ['subject', 'long'],
  pasted: /^https:\/\/hooks\.slack\.com\/services\//,
  fields: [
    {
      name: 'token',
      label: 'Bot token or webhook',
      help: 'From your app at api.slack.com/apps: the bot token under “OAuth & Permissions” (requires chat:write), or an incoming webhook URL.',
      example: 'xoxb-…',
      isSecret: true,
      form: /^(xox[a-z]-[\w-]+|https:\/\/hooks\.slack\.com\/services\/\w+\/\w+\/\w+)$/,
      expected: `a token starting with xoxb-, or a URL starting with ${HOOKS}`,
    },
    {
      name: 'channel',
      label: 'Channel',
      help: 'The name or ID of a channel the bot was invited to. Not needed for a webhook.',
      example: '#alerts',
      isOptional: true,
      form: /^[^\s,]{1,80}$/,
      expected: 'one name such as #alerts',
    },
  ],
  problem: ({ token = '', channel = '' }) =>
    token.startsWith('xox') && channel === ''
      ? { field: 'channel', problem: '“Channel” is required when using a bot token.' }
      : undefined,
  read,
  write({ token = '', channel = '' }) {
    if (token.startsWith(HOOKS)) {
      return `slack://hook:${token.slice(HOOKS.length).replaceAll('/', '-')}@webhook`;
    }
    const [, type, rest] = /^(\w+)-(.*)$/.exec(token) ?? [];
    return `slack://${type}:${rest}@${encodeURIComponent(channel)}`;
  },
  target: ({ channel = '' }) => channel || 'a webhook',
  requests,
};

/** `hook:T-B-X@webhook`, `xoxb:1-2-x@channel`, `T/B/X`, `xoxb-1-2-x/#channel`, or Slack's own address. */
function read({ user, password, host, path, fragment }: ChannelUrl): ChannelValues {
  const channel = fragment === '' ? '' : `#${fragment}`;
  if (host === 'hooks.slack.com') return { token: `${HOOKS}${path.slice(1).join('/')}` };
  if (user === 'hook') return { token: `${HOOKS}${password.split('-').join('/')}` };
  if (password !== '') return { token: `${user}-${password}`, channel: host };
  if (/^xox/.test(host)) return { token: host, channel: path[0] ?? channel };
  return { token: `${HOOKS}${[host, ...path.slice(0, 2)].join('/')}` };
}

function requests(delivery: Delivery) {
  const { message, values, texts } = delivery;
  const { token = '', channel = '' } = values;
  const { text, blocks } = texts.long(contentUnder(texts.subject(300)));
  const attachments = blocks.length === 0 ? [] : [{ color: COLOURS[message.severity], blocks }];
  const content = { text, attachments, unfurl_links: false };
  if (token.startsWith(HOOKS)) return [postJson(token, content)];
  const thread = threadOf(delivery);
  const reply =
    thread === undefined ? {} : { thread_ts: thread, reply_broadcast: shouldBroadcast(message) };
  const body = { channel, ...content, ...reply };
  const request = postJson('https://slack.com/api/chat.postMessage', body, {
    authorization: `Bearer ${token}`,
  });
  return [{ ...request, evaluateResponse: (answer: Json) => interpretResponse(answer, delivery) }];
}

function interpretResponse(answer: Json, delivery: Delivery): ResponseVerdict {
  const thread = textIn(answer, 'ts');
  return slackRefusal(answer) ?? threadsFrom(delivery, thread);
}

/** Extracts the error from the body, since Slack always returns 200. Undefined on success. */
export function slackRefusal(answer: Json): ResponseVerdict | undefined {
  const error = textIn(answer, 'error');
  if (error === undefined && textIn(answer, 'ts') !== undefined) return undefined;
  const isBusy =
    /^(ratelimited|rate_limited|internal_error|fatal_error|service_unavailable|request_timeout)$/.test(
      error ?? '',
    );
  const reason = REASONS[error ?? ''];
  if (reason !== undefined) return { refusal: reason, isFixable: true };
  // A failure without an error code comes from an intermediary, not Slack.
  return {
    refusal: `Slack returned ${error ?? 'an unexpected response'}.`,
    isBusy: isBusy || error === undefined,
  };
}

const REASONS: Readonly<Record<string, string>> = {
  not_in_channel: 'The bot is not in this channel; invite it with /invite.',
  channel_not_found: 'The channel does not exist, or it is private and the bot was not invited.',
  is_archived: 'This channel is archived; choose another one.',
  invalid_auth: 'Slack rejected the token; enter the app’s token again.',
  token_revoked: 'This token was revoked; reinstall the app and enter the new token.',
  account_inactive: 'This token belongs to an app that was removed; enter another one.',
  missing_scope: 'The app is not allowed to post; add the chat:write scope and reinstall it.',
};

/**
 * A section holds 3,000 characters. Messages fail above about 13,000, despite the documentation.
 */
function contentUnder(
  subject: string,
): Medium<{ readonly text: string; readonly blocks: readonly Json[] }> {
  return {
    write(lines) {
      const [head, ...rest] = withHeadline(lines, subject);
      return { text: head.map(mrkdwn).join(''), blocks: sections(rest) };
    },
    fits: ({ blocks }) =>
      blocks.length <= 45 &&
      JSON.stringify(blocks).length < 11_000 &&
      blocks.every((block) => (textIn(block, 'text', 'text')?.length ?? 0) <= 2_900),
  };
}

function sections(lines: readonly Line[]): Json[] {
  const found: { readonly isPlain: boolean; text: string }[] = [];
  for (const line of lines) {
    const last = found.at(-1);
    const isExact = isPlain(line);
    const text = line.map(isExact ? (span) => span.text : mrkdwn).join('');
    if (isExact && last?.isPlain) last.text += `\n${text}`;
    else if (text !== '') found.push({ isPlain: isExact, text });
  }
  return found.map((each) => ({
    type: 'section',
    text: textObject(each.isPlain, each.text.trimEnd()),
  }));
}

/** Plain text prevents host data from being parsed as markup. */
function textObject(isPlainText: boolean, text: string): Json {
  return isPlainText
    ? { type: 'plain_text', text, emoji: false }
    : { type: 'mrkdwn', text, verbatim: true };
}

function mrkdwn({ text, isBold, url }: Line[number]): string {
  const label = escaped(text);
  // A pipe would terminate the URL.
  const linked = url === '' ? label : `<${escaped(url).replaceAll('|', '%7C')}|${label}>`;
  return isBold && text.trim() !== '' ? `*${linked}*` : linked;
}

/** Slack requires escaping only these three characters, which also prevents mentions. */
function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

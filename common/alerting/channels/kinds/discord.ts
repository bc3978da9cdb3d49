import type { Json } from '@/common/base/json';
import type { ChannelKind } from '../channel-kind';
import { type Delivery, postJson, textIn } from '../channel-request';
import { parameterOf, queryText } from '../channel-url';
import { COLOURS } from '../colours';
import { withHeadline } from '../text/headline';
import type { Line } from '../text/marked-text';

const HOOKS = 'https://discord.com/api/webhooks/';

export const discord: ChannelKind = {
  name: 'discord',
  label: 'Discord',
  help: 'Posts to a Discord channel through a webhook.',
  schemes: ['discord'],
  texts: ['subject', 'long'],
  pasted: /^https:\/\/(\w+\.)?discord(app)?\.com\/api\/(v\d+\/)?webhooks\//,
  fields: [
    {
      name: 'webhook',
      label: 'Webhook',
      help: 'The webhook URL from “Integrations” in the channel settings.',
      example: `${HOOKS}…`,
      isSecret: true,
      form: /^https:\/\/discord\.com\/api\/webhooks\/\d+\/[\w-]+$/,
      expected: `a URL starting with ${HOOKS}`,
    },
    {
      name: 'thread',
      label: 'Thread',
      help: 'The thread ID. Required for forum channels.',
      example: '42',
      isOptional: true,
      form: /^\d+$/,
      expected: 'a numeric ID',
    },
  ],
  read(url) {
    const { user, host, path } = url;
    const isPasted = /discord(app)?\.com$/.test(host);
    // `token@id`, or `id/token`.
    const [id, token] = isPasted ? path.slice(-2) : user === '' ? [host, path[0]] : [host, user];
    return {
      webhook: `${HOOKS}${id}/${token ?? ''}`,
      thread: parameterOf(url, 'thread_id', 'thread'),
    };
  },
  write({ webhook = '', thread = '' }) {
    const [id = '', token = ''] = webhook.slice(HOOKS.length).split('/');
    return `discord://${token}@${id}${queryText({ thread })}`;
  },
  target: ({ webhook = '' }) => `webhook ${webhook.slice(HOOKS.length).split('/')[0]}`,
  requests,
};

function requests({ message, values, texts }: Delivery) {
  const { webhook = '', thread = '' } = values;
  const subject = texts.subject(300);
  const description = texts.long({
    write: (lines) =>
      withHeadline(lines, subject)
        .map((line) => line.map(markdown).join(''))
        .join('\n'),
    fits: (text) => text.length <= 4_096,
  });
  const embed = {
    description,
    color: Number.parseInt(COLOURS[message.severity].slice(1), 16),
    timestamp: new Date(message.createdMs).toISOString(),
  };
  const body = {
    embeds: [embed],
    // Host data must not trigger mentions.
    allowed_mentions: { parse: [] },
  };
  const request = postJson(`${webhook}${queryText({ wait: 'true', thread_id: thread })}`, body);
  return [{ ...request, findFix }];
}

function findFix(answer: Json): string | undefined {
  const isForum = textIn(answer, 'code') === '220001';
  return isForum ? 'The webhook belongs to a forum channel; enter a “Thread”' : undefined;
}

function markdown({ text, isBold, url }: Line[number]): string {
  const label = escaped(text);
  const linked = url === '' ? label : `[${label}](<${url.replaceAll('>', '%3E')}>)`;
  return isBold && text.trim() !== '' ? `**${linked}**` : linked;
}

/** Discord shows whatever follows a backslash, unless it is a letter or a digit. */
function escaped(text: string): string {
  return text.replace(/[\\`*_~|<>[\]()@#]|:(?=\/\/)|^\s*[-+]/g, '\\$&');
}

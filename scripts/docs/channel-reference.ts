import {
  CHANNEL_KIND_NAMES,
  type ChannelField,
  type ChannelKindName,
} from '@/common/alerting/channels/channel-kind';
import { CHANNEL_KINDS } from '@/common/alerting/channels/channel-kinds';
import { parseChannelUrl } from '@/common/alerting/channels/channel-settings';
import { code, prose, table } from './markdown';

const URLS: Readonly<Record<ChannelKindName, readonly [string, ...string[]]>> = {
  mail: ['smtp://opsbro:PASSWORD@smtp.example.com:587/?from=opsbro@example.com&to=ops@example.com'],
  slack: ['slack://xoxb:1234-5678-TOKEN@alerts', 'https://hooks.slack.com/services/T0/B0/TOKEN'],
  teams: ['workflows://prod-1.westeurope.logic.azure.com:443/WORKFLOW/SIGNATURE'],
  discord: ['https://discord.com/api/webhooks/123456789/TOKEN'],
  telegram: ['tgram://110201543:TOKEN/-1001234567890'],
  ntfy: ['ntfy://ntfy.example.com/ops', 'ntfy://tk_TOKEN@ntfy.example.com/ops'],
  pagerduty: ['pagerduty:///0123456789abcdef0123456789abcdef'],
  webhook: [
    'webhook+https://example.com/alerts',
    'webhook+https://:whsec_ReplaceWithYourOwnRandomBase64Text00@example.com/alerts',
  ],
  gotify: ['gotify://push.example.com/TOKEN'],
  matrix: ['matrix://:syt_TOKEN@matrix.example.com/?rooms=!abcdef:example.com'],
  pushover: ['pushover://:YourApplicationToken0000000000@YourUserKey0000000000000000000/'],
  exec: ['exec:///usr/local/bin/notify-ops'],
};

/** @throws {Error} if an example is not a valid URL of its type */
export function channelReference(): string[] {
  return CHANNEL_KIND_NAMES.flatMap((name) => {
    const { label, help, fields, texts } = CHANNEL_KINDS[name];
    for (const url of URLS[name]) {
      if (parseChannelUrl(url).kind !== name) throw new Error(`${url} is not a ${name} URL.`);
    }
    return [
      `## ${label}`,
      prose(help),
      ['```text', ...URLS[name], '```'].join('\n'),
      `Type: ${code(name)}. Templates: ${texts.map(code).join(', ')}.`,
      table(['Field', 'Label', 'Description', 'Example'], fields.map(fieldRow)),
    ];
  });
}

function fieldRow(field: ChannelField): string[] {
  const notes = [
    field.help,
    field.choices && `One of ${field.choices.map(code).join(', ')}.`,
    field.isOptional && 'Optional.',
    field.isSecret && 'Secret.',
  ];
  return [code(field.name), field.label, notes.filter(Boolean).join(' '), code(field.example)];
}

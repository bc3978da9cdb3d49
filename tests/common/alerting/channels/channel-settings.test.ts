import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { CHANNEL_KIND_NAMES } from '@/common/alerting/channels/channel-kind';
import { CHANNEL_KINDS } from '@/common/alerting/channels/channel-kinds';
import {
  type ChannelSettings,
  channelSettings,
  describeChannel,
  formatChannelUrl,
  parseChannelUrl,
  withoutSecrets,
} from '@/common/alerting/channels/channel-settings';
import { AppError, messageOf } from '@/common/base/errors';

const HOOK = 'https://hooks.slack.com/services/T0/B0/Xy9';
const FLOW =
  'https://e1.environment.api.powerplatform.com:443/powerautomate/workflows/w1/triggers/manual/paths/invoke?api-version=1&sp=%2Ftriggers%2Fmanual%2Frun&sig=S-1_g';
const KEY = 'eb243592faa24ba2a5511afdf565c889';
const WHSEC = `whsec_${btoa('0123456789abcdef01234567')}`;
const DISCORD = 'https://discord.com/api/webhooks/123/to-K_en';

/** URLs that users paste, in native, shoutrrr, Apprise or the service's own format. */
const PASTED: readonly (readonly [string, ChannelSettings['kind'], Record<string, string>])[] = [
  ['slack://T0/B0/Xy9', 'slack', { token: HOOK }],
  ['slack://bot@T0/B0/Xy9?color=good', 'slack', { token: HOOK }],
  ['slack://hook:T0-B0-Xy9@webhook?botname=x', 'slack', { token: HOOK }],
  [HOOK, 'slack', { token: HOOK }],
  ['slack://xoxb:12-34-aB@C001', 'slack', { token: 'xoxb-12-34-aB', channel: 'C001' }],
  ['slack://xoxb-12-34-aB/#alerts', 'slack', { token: 'xoxb-12-34-aB', channel: '#alerts' }],
  ['discord://to-K_en@123?splitlines=yes', 'discord', { webhook: DISCORD }],
  ['discord://123/to-K_en', 'discord', { webhook: DISCORD }],
  ['https://discordapp.com/api/webhooks/123/to-K_en', 'discord', { webhook: DISCORD }],
  [FLOW, 'teams', { webhook: FLOW }],
  [`teams://?host=${encodeURIComponent(FLOW)}&title=Alert`, 'teams', { webhook: FLOW }],
  [FLOW.replace('https', 'teams'), 'teams', { webhook: FLOW }],
  [
    'workflows://prod-1.westeurope.logic.azure.com:443/w1/S-1_g',
    'teams',
    {
      webhook:
        'https://prod-1.westeurope.logic.azure.com:443/workflows/w1/triggers/manual/paths/invoke?api-version=2016-06-01&sp=%2Ftriggers%2Fmanual%2Frun&sv=1.0&sig=S-1_g',
    },
  ],
  ['telegram://12:A-b@telegram?chats=@ops', 'telegram', { token: '12:A-b', chat: '@ops' }],
  ['tgram://12:3A-b/-100', 'telegram', { token: '12:3A-b', chat: '-100' }],
  ['ntfy://ntfy.sh/ops', 'ntfy', { server: 'https://ntfy.sh', topic: 'ops' }],
  ['ntfy://ops', 'ntfy', { server: 'https://ntfy.sh', topic: 'ops' }],
  ['ntfy:///ops', 'ntfy', { server: 'https://ntfy.sh', topic: 'ops' }],
  [
    'ntfy://me:pw@10.0.0.1:8080/base/ops?disabletls=yes&priority=4',
    'ntfy',
    { server: 'http://10.0.0.1:8080/base', topic: 'ops', user: 'me', password: 'pw' },
  ],
  [
    'ntfys://n.example.com/ops?token=tk_1',
    'ntfy',
    { server: 'https://n.example.com', topic: 'ops', password: 'tk_1' },
  ],
  [
    'gotify://g.example.com:443/sub/A.b-1/?priority=1',
    'gotify',
    { server: 'https://g.example.com:443/sub', token: 'A.b-1' },
  ],
  [
    'gotify://g.example.com/message?token=A.b-1',
    'gotify',
    { server: 'https://g.example.com', token: 'A.b-1' },
  ],
  [
    'matrix://:syt_1@m.example.com/?rooms=!a:example.com',
    'matrix',
    { server: 'https://m.example.com', token: 'syt_1', room: '!a:example.com' },
  ],
  [`pagerduty:///${KEY}?severity=critical`, 'pagerduty', { key: KEY }],
  [
    `pover://${'u'.repeat(30)}@${'t'.repeat(30)}/phone`,
    'pushover',
    { user: 'u'.repeat(30), token: 't'.repeat(30), devices: 'phone' },
  ],
  [`pagerduty://${KEY}@api`, 'pagerduty', { key: KEY }],
  [
    `pagerduty://events.eu.pagerduty.com/${KEY}`,
    'pagerduty',
    { key: KEY, host: 'events.eu.pagerduty.com' },
  ],
  [
    'generic+https://h.example.com:8443/in?x=1',
    'webhook',
    { address: 'https://h.example.com:8443/in?x=1' },
  ],
  [
    `webhook+https://:${encodeURIComponent(WHSEC)}@h.example.com/in`,
    'webhook',
    { address: 'https://h.example.com/in', secret: WHSEC },
  ],
  ['exec:///usr/bin/tell "a b" 100%?#', 'exec', { command: '/usr/bin/tell "a b" 100%?#' }],
  [
    'smtp://me@example.com:p@ss@mail.example.com:587/?from=a@example.com&to=b+x@example.com,c@example.com',
    'mail',
    {
      host: 'mail.example.com',
      port: '587',
      user: 'me@example.com',
      password: 'p@ss',
      from: 'a@example.com',
      to: 'b+x@example.com,c@example.com',
    },
  ],
  [
    'smtps://mail.example.com/?fromaddress=a@example.com&toaddresses=b@example.com',
    'mail',
    { host: 'mail.example.com', from: 'a@example.com', to: 'b@example.com', security: 'tls' },
  ],
  [
    'mailto://me:pw@example.com/?smtp=mail.example.com',
    'mail',
    {
      host: 'mail.example.com',
      user: 'me@example.com',
      password: 'pw',
      from: 'me@example.com',
      to: 'me@example.com',
    },
  ],
  [
    'mailto:ops@example.com?from=opsbro@example.com',
    'mail',
    { host: 'localhost', from: 'opsbro@example.com', to: 'ops@example.com', security: 'none' },
  ],
];

describe('the address of a channel', () => {
  test.each(PASTED)('%s is parsed', (text, kind, values) => {
    expect(parseChannelUrl(text)).toEqual({ kind, values });
  });

  test.each(PASTED)('%s round-trips', (text) => {
    const settings = parseChannelUrl(text);
    expect(parseChannelUrl(formatChannelUrl(settings))).toEqual(settings);
  });

  test('the examples cover every channel kind', () => {
    expect(new Set(PASTED.map(([, kind]) => kind))).toEqual(new Set(CHANNEL_KIND_NAMES));
  });

  test.each([
    ['slakc://T/B/X', 'Unknown channel type slakc://; did you mean slack://?'],
    ['https://example.com/x', 'For a custom webhook, use webhook+https://…'],
    ['ops@example.com', 'Invalid channel URL'],
    ['slack://xoxb-1-2-x', 'Slack: “Channel” is required'],
    [
      'smtp://a:b@example.com/?from=a@b.c&to=a@b.c&usestarttls=no',
      'A password requires “Security”',
    ],
    ['teams://group@tenant/alt/owner', 'Microsoft Teams: “Workflow” is invalid'],
    ['exec://tell', 'Program: “Program and arguments” is invalid'],
  ])('%s is rejected with a message', (text, words) => {
    expect(() => parseChannelUrl(text)).toThrow(words);
  });

  test('invalid input throws only expected errors, without secrets', async () => {
    const secret = 's3cr3tS3cr3t';
    const rest = fc.string({
      unit: fc.constantFrom(...'ab1-:/?#@=&%. [],!', secret),
      maxLength: 12,
    });
    const schemes = Object.values(CHANNEL_KINDS).flatMap(({ schemes }) => schemes);
    const text = fc.tuple(
      fc.constantFrom(...schemes, 'https', ''),
      fc.constantFrom('://', ':'),
      rest,
    );
    await fc.assert(
      fc.property(text, (parts) => {
        try {
          parseChannelUrl(parts.join(''));
        } catch (error) {
          expect(AppError.is(error)).toBe(true);
          expect(messageOf(error)).not.toContain(secret);
        }
      }),
      { numRuns: 3_000 },
    );
  });
});

describe('form input', () => {
  test('is normalised, with errors per field', () => {
    const values = { server: ' https://ntfy.sh ', topic: 'ops', user: '', stray: 'x' };
    expect(channelSettings.parse({ kind: 'ntfy', values })).toEqual({
      kind: 'ntfy',
      values: { server: 'https://ntfy.sh', topic: 'ops' },
    });
    const refused = channelSettings.safeParse({ kind: 'ntfy', values: { topic: 'no spaces' } });
    expect(refused.error?.issues.map(({ path }) => path)).toEqual([
      ['values', 'server'],
      ['values', 'topic'],
    ]);
  });

  test.each(PASTED)('the displayed settings of %s contain no secret', (text) => {
    const settings = parseChannelUrl(text);
    const secrets = CHANNEL_KINDS[settings.kind].fields.filter(({ isSecret }) => isSecret);
    const shown = JSON.stringify(withoutSecrets(settings)) + describeChannel(settings);
    for (const { name } of secrets) {
      const value = settings.values[name];
      if (value !== undefined) expect(shown).not.toContain(value);
    }
  });
});

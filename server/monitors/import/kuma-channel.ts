import type { ChannelKindName } from '@/common/alerting/channels/channel-kind';
import {
  type ChannelSettings,
  channelSettings,
  parseChannelUrl,
} from '@/common/alerting/channels/channel-settings';
import { pushoverPriority } from '@/common/alerting/channels/kinds/pushover';
import { ExportRow } from './export-row';
import type { ExportedChannel } from './tool-export';

interface Conversion {
  readonly kind: ChannelKindName;
  /** @throws {Error} with the reason, if messages would not arrive */
  values(config: ExportRow, notes: string[]): Record<string, string>;
  /** Settings without an equivalent, by their names in Kuma. */
  readonly dropped: string;
}

const CONVERSIONS: Readonly<Record<string, Conversion>> = {
  smtp: {
    kind: 'mail',
    values: mailValues,
    dropped: 'customSubject customBody smtpDkimDomain smtpAdditionalHeaders',
  },
  slack: {
    kind: 'slack',
    values: (config) => ({ token: config.text('slackwebhookURL') }),
    dropped: 'slackchannel slackusername slackiconemo slackchannelnotify slackUseTemplate',
  },
  teams: {
    kind: 'teams',
    values: (config) => ({ webhook: config.text('webhookUrl') }),
    dropped: 'teamsEnableTags',
  },
  discord: {
    kind: 'discord',
    values: discordValues,
    dropped:
      'discordUsername discordPrefixMessage discordMessageTemplate discordSuppressNotifications',
  },
  telegram: {
    kind: 'telegram',
    values(config) {
      if (!/^$|^https:\/\/api\.telegram\.org\/?$/.test(config.text('telegramServerUrl')))
        throw new Error('a custom Telegram server is not supported');
      return {
        token: config.text('telegramBotToken'),
        chat: config.text('telegramChatID'),
        topic: config.text('telegramMessageThreadID'),
      };
    },
    dropped: 'telegramSendSilently telegramProtectContent telegramUseTemplate',
  },
  ntfy: {
    kind: 'ntfy',
    values: ntfyValues,
    dropped: 'ntfyPriority ntfyPriorityDown ntfyIcon ntfyCall ntfyUseTemplate',
  },
  pagerduty: {
    kind: 'pagerduty',
    values: (config) => ({
      key: config.text('pagerdutyIntegrationKey'),
      host: config.text('pagerdutyIntegrationUrl').replace(/^https:\/\/([^/]*).*/, '$1'),
    }),
    dropped: 'pagerdutyPriority pagerdutyAutoResolve',
  },
  webhook: { kind: 'webhook', values: webhookValues, dropped: '' },
  gotify: {
    kind: 'gotify',
    values: (config) => ({
      server: config.text('gotifyserverurl'),
      token: config.text('gotifyapplicationToken'),
    }),
    dropped: 'gotifyPriority',
  },
  matrix: {
    kind: 'matrix',
    values: (config) => ({
      server: config.text('homeserverUrl'),
      token: config.text('accessToken'),
      room: config.text('internalRoomId'),
    }),
    dropped: 'matrixUseTemplate',
  },
  pushover: {
    kind: 'pushover',
    values: pushoverValues,
    dropped: 'pushovertitle pushoverttl pushoversounds_up',
  },
};

/** A row of Kuma's `notification` table, or an entry of its backup. */
export function kumaChannel(row: ExportRow): ExportedChannel {
  const config = new ExportRow(row.json('config'));
  return {
    id: Number(row.text('id')),
    name: (row.text('name') || config.text('name')).trim() || `Notification ${row.text('id')}`,
    isDefault: row.isOn('is_default'),
    convert: (notes) => settingsOf(config, notes),
  };
}

function settingsOf(config: ExportRow, notes: string[]): ChannelSettings {
  const type = config.text('type').toLowerCase();
  if (type === 'apprise') return appriseSettings(config.text('appriseURL').trim());
  const conversion = Object.hasOwn(CONVERSIONS, type) ? CONVERSIONS[type] : undefined;
  if (conversion === undefined) throw new Error(`the type ${config.text('type')} is not supported`);
  const { kind, values, dropped } = conversion;
  const parsed = channelSettings.safeParse({ kind, values: values(config, notes) });
  if (!parsed.success) throw new Error(parsed.error.issues.map(({ message }) => message).join(' '));
  const set = dropped.split(' ').filter((name) => !/^(?:|0|false)$/.test(config.text(name)));
  if (set.length > 0) notes.push(`These settings are not carried over: ${set.join(', ')}.`);
  return parsed.data;
}

function appriseSettings(url: string): ChannelSettings {
  if (/[\s,][a-z]+:\/\//i.test(url))
    throw new Error('it has several Apprise URLs. Add a channel for each');
  const settings = parseChannelUrl(url);
  if (settings.kind === 'exec') throw new Error('an import does not add programs');
  return settings;
}

function mailValues(config: ExportRow, notes: string[]): Record<string, string> {
  const addresses = (...names: string[]): string[] =>
    names.flatMap((name) => config.text(name).match(/[^\s<>,;"]+@[^\s<>,;"]+/g) ?? []);
  if (config.has('smtpCC') || config.has('smtpBCC'))
    notes.push('CC and BCC recipients are now ordinary recipients.');
  if (config.isOn('smtpIgnoreTLSError'))
    notes.push('The mail server’s certificate is now verified. Send a test.');
  const isSecure = config.isOn('smtpSecure');
  if (!isSecure && !config.isOn('smtpIgnoreSTARTTLS'))
    notes.push('STARTTLS is now required. If a test fails, change the channel’s security.');
  const plain = config.isOn('smtpIgnoreSTARTTLS') ? 'none' : 'starttls';
  return {
    to: addresses('smtpTo', 'smtpCC', 'smtpBCC').join(', '),
    from: addresses('smtpFrom', 'smtpUsername')[0] ?? '',
    host: config.text('smtpHost'),
    port: config.text('smtpPort'),
    user: config.text('smtpUsername'),
    password: config.text('smtpPassword'),
    security: isSecure ? 'tls' : plain,
  };
}

function discordValues(config: ExportRow): Record<string, string> {
  const place = config.text('discordChannelType');
  if (place === 'createNewForumPost')
    throw new Error('new forum posts are not supported. Add a channel with a thread');
  const { kind, values } = parseChannelUrl(config.text('discordWebhookUrl'));
  if (kind !== 'discord') throw new Error('its URL is not a Discord webhook');
  return { ...values, ...(place === 'postToThread' && { thread: config.text('threadId') }) };
}

function ntfyValues(config: ExportRow): Record<string, string> {
  const method = config.text('ntfyAuthenticationMethod');
  const login = { user: config.text('ntfyusername'), password: config.text('ntfypassword') };
  return {
    server: config.text('ntfyserverurl'),
    topic: config.text('ntfytopic'),
    // Early versions have no method.
    ...(['', 'usernamePassword'].includes(method) && login),
    ...(method === 'accessToken' && { password: config.text('ntfyaccesstoken') }),
  };
}

function webhookValues(config: ExportRow, notes: string[]): Record<string, string> {
  const isPlain =
    /^(?:json)?$/.test(config.text('webhookContentType')) &&
    /^(?:post)?$/i.test(config.text('httpMethod')) &&
    !config.has('webhookAdditionalHeaders');
  if (!isPlain) throw new Error('a webhook with its own body, method or headers is not supported');
  notes.push('The receiver gets OpsBro’s JSON instead of Kuma’s. Adapt it, and send a test.');
  return { address: config.text('webhookURL') };
}

function pushoverValues(config: ExportRow, notes: string[]): Record<string, string> {
  const priority = pushoverPriority(config.text('pushoverpriority') || '0');
  if (priority !== 'emergency')
    notes.push(`Critical alerts have ${priority} priority. To be woken up, set it to emergency.`);
  return {
    user: config.text('pushoveruserkey'),
    token: config.text('pushoverapptoken'),
    priority,
    devices: config.text('pushoverdevice'),
    sound: config.text('pushoversounds'),
  };
}

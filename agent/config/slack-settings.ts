import { z } from 'zod';
import { setting, text } from './setting-schemas';

/** Errors omit the token. */
function token(start: string) {
  const form = new RegExp(`^${start}[\\w-]{5,500}$`);
  return z.string().trim().regex(form, `expected a token starting with ${start}`);
}

const userIds = setting('Slack user IDs, such as [U012AB3CD]', (value) => {
  const ids = typeof value === 'string' ? value.split(',').map((id) => id.trim()) : value;
  if (!Array.isArray(ids) || ids.length > 1_000) return undefined;
  const isId = (id: unknown): id is string =>
    typeof id === 'string' && /^[UW][A-Z0-9]{4,}$/.test(id);
  return ids.every(isId) ? ids : undefined;
});

/** Slack bot settings. */
export const slackSettings = z.strictObject({
  appToken: token('xapp-')
    .optional()
    .describe(
      'App-level token of a Slack app in Socket Mode (connections:write). Enables the bot.',
    ),
  botToken: token('xoxb-')
    .optional()
    .describe('Bot token of the same app (app_mentions:read, im:history, chat:write).'),
  people: userIds
    .optional()
    .describe('Slack user IDs allowed to make changes. Default: none. Anyone can query.'),
  serverToken: token('opsk_')
    .optional()
    .describe(
      'Server API token (*:read, alerts:write, silences:write) to list, acknowledge and silence alerts from Slack.',
    ),
  api: text('an address').optional().describe('Slack API URL. Default: https://slack.com/api.'),
});

type SlackSettings = z.infer<typeof slackSettings>;

export interface ResolvedSlackSettings {
  readonly appToken: string;
  readonly botToken: string;
  readonly people: readonly string[];
  readonly serverToken: string | undefined;
  readonly api: string;
}

/**
 * @param layers highest precedence first
 * @returns null unless both tokens are set
 */
export function resolveSlack(
  layers: readonly (SlackSettings | undefined)[],
): ResolvedSlackSettings | null {
  const all: SlackSettings = Object.assign({}, ...[...layers].reverse());
  const { appToken, botToken, serverToken, people = [], api = 'https://slack.com/api' } = all;
  return appToken === undefined || botToken === undefined
    ? null
    : { appToken, botToken, people, serverToken, api };
}

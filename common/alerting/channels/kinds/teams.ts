import type { Json } from '@/common/base/json';
import type { Severity } from '../../alert';
import type { ChannelKind } from '../channel-kind';
import { type Delivery, linkOf, postJson, textIn } from '../channel-request';
import { parameterOf } from '../channel-url';
import { withHeadline } from '../text/headline';
import type { Line } from '../text/marked-text';
import type { Medium } from '../text/message-texts';

const HOSTS = String.raw`[\w.-]+\.(?:environment\.api\.powerplatform\.com|logic\.azure\.(?:com|us|cn))`;

export const teams: ChannelKind = {
  name: 'teams',
  label: 'Microsoft Teams',
  help: 'Posts through a Power Automate workflow. Legacy connectors (before 2026) are retired.',
  schemes: ['teams', 'workflows', 'workflow'],
  texts: ['subject', 'long'],
  pasted: new RegExp(`^https://${HOSTS}[:/]`),
  fields: [
    {
      name: 'webhook',
      label: 'Workflow',
      help: 'In the Teams channel, open “Workflows” → “Send webhook alerts to a channel” and copy the URL from the last step.',
      example: 'https://….environment.api.powerplatform.com/…',
      isSecret: true,
      form: /^https:\/\/[^\s/@]+\/\S+[?&]sig=\S+$/,
      expected: 'the full workflow URL, including sig=',
    },
  ],
  read(url) {
    const whole = parameterOf(url, 'host');
    if (whole !== '') return { webhook: whole };
    const [workflow, signature] = url.path;
    // `workflows://host/workflow/signature`; any other form is the URL itself.
    if (url.scheme === 'teams' || url.scheme === 'https') return { webhook: `https:${url.rest}` };
    const isPowerPlatform = /^(yes|true|1|on)$/i.test(parameterOf(url, 'pa', 'powerautomate'));
    const [prefix, version] = isPowerPlatform
      ? ['/powerautomate/automations/direct', '1']
      : ['', '2016-06-01'];
    const port = url.port === '' ? '' : `:${url.port}`;
    const run = `triggers/manual/paths/invoke?api-version=${version}&sp=%2Ftriggers%2Fmanual%2Frun&sv=1.0`;
    const sig = encodeURIComponent(signature ?? '');
    return {
      webhook: `https://${url.host}${port}${prefix}/workflows/${workflow}/${run}&sig=${sig}`,
    };
  },
  write: ({ webhook = '' }) => `teams:${webhook.replace(/^https:/, '')}`,
  target: ({ webhook = '' }) => /^https:\/\/([^/:?]+)/.exec(webhook)?.[1] ?? 'a workflow',
  requests,
};

const STYLES: Readonly<Record<Severity | 'ok', string>> = {
  critical: 'attention',
  warning: 'warning',
  unknown: 'emphasis',
  ok: 'good',
};

function requests({ message, values, texts }: Delivery) {
  const { webhook = '' } = values;
  const subject = texts.subject(300);
  const url = linkOf(message);
  const card = {
    $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
    type: 'AdaptiveCard',
    version: '1.4',
    msteams: { width: 'Full' },
    body: texts.long(cardUnder(subject, STYLES[message.severity])),
    actions: url === undefined ? [] : [{ type: 'Action.OpenUrl', title: 'Open', url }],
  };
  const contentType = 'application/vnd.microsoft.card.adaptive';
  const attachments = [{ contentType, contentUrl: null, content: card }];
  const request = postJson(webhook, { type: 'message', summary: subject, attachments });
  return [{ ...request, findFix: workflowFix }];
}

/** Power Automate and Logic Apps send this for a disabled, suspended or deleted workflow. */
export function workflowFix(answer: Json): string | undefined {
  if (textIn(answer, 'error', 'code') !== 'WorkflowTriggerIsNotEnabled') return undefined;
  return 'The workflow is not running; turn it on, or create another and enter its URL';
}

/** Teams accepts 28 KB including the envelope. */
function cardUnder(subject: string, style: string): Medium<Json[]> {
  return {
    write(lines) {
      const [head, ...rest] = withHeadline(lines, subject);
      const top = { type: 'Container', style, bleed: true, items: [richText(head, 'Medium')] };
      return [top, ...rest.filter((line) => line.length > 0).map((line) => richText(line))];
    },
    fits: (elements) => new TextEncoder().encode(JSON.stringify(elements)).length < 22_000,
  };
}

/** Text runs are rendered literally, whereas a TextBlock parses Markdown. */
function richText(line: Line, size = 'Default'): Json {
  return {
    type: 'RichTextBlock',
    spacing: line.some(({ isBold }) => isBold) ? 'Medium' : 'None',
    inlines: line.map(({ text, isBold, url }) => ({
      type: 'TextRun',
      text,
      size,
      ...(isBold ? { weight: 'Bolder' } : {}),
      ...(url === '' ? {} : { selectAction: { type: 'Action.OpenUrl', url } }),
    })),
  };
}

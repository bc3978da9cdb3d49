import { isNotifiable } from '@/agent/alerting/handlers/is-notifiable';
import { defineHandler, type HandlerEvent } from '@/agent/packs/define-handler';
import { postJson } from '@/common/alerting/channels/channel-request';
import { slackRefusal } from '@/common/alerting/channels/kinds/slack';
import { sendHttp } from '@/common/node/delivery/send-http';

/** Sends a templated message for each selected event. */
export default defineHandler({
  name: 'slack',
  summary: 'Posts to the configured Slack channel, if enabled for this host or its group.',
  on: ['check', 'group', 'compliance', 'node'],
  if: (happening, { parameters, node }) =>
    (parameters.flag('enabled') || node.groups.includes(parameters.text('enabled_if_group'))) &&
    parameters.texts('events').includes(happening.on) &&
    isNotifiable(happening, parameters.texts('severities')),
  async handle(happening, { parameters, variables, wallMs, write }) {
    const { SLACK_TOKEN = '' } = variables;
    const token = parameters.text('token') || SLACK_TOKEN;
    if (token === '') {
      throw new Error(
        'Missing Slack token. Set the slack.token parameter or the SLACK_TOKEN environment variable.',
      );
    }
    const channel = parameters.text('channel');
    const text = escaped(write(parameters.text(`${happening.on}_template`)));
    const attachments = [{ color: colourOf(happening), text, fallback: text, mrkdwn_in: ['text'] }];
    const request = postJson(
      `${parameters.text('api')}/chat.postMessage`,
      { channel, attachments },
      { authorization: `Bearer ${token}` },
    );
    const evaluate = (answer: Parameters<typeof slackRefusal>[0]) => slackRefusal(answer) ?? {};
    const { is, response } = await sendHttp(
      { ...request, evaluateResponse: evaluate },
      { clock: { wallMs: () => wallMs }, fetch: globalThis.fetch },
    );
    if (is !== 'delivered') throw new Error(response);
    return `notified ${channel}`;
  },
});

/** Slack's colour names. */
const COLOURS: Readonly<Record<string, string>> = {
  ok: 'good',
  warning: 'warning',
  critical: 'danger',
  error: 'danger',
  drifted: 'warning',
  fixed: 'good',
  compliant: 'good',
};

function colourOf(happening: HandlerEvent): string {
  if (happening.on === 'check') return COLOURS[happening.check.state] ?? '#808080';
  if (happening.on === 'compliance') return COLOURS[happening.rules.state] ?? '#808080';
  return happening.on === 'node' && happening.change.change === 'died' ? 'danger' : 'good';
}

/** Prevents host output from triggering mentions such as `<!channel>`. */
function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

import { isNotifiable } from '@/agent/alerting/handlers/is-notifiable';
import {
  defineHandler,
  type HandlerContext,
  type HandlerEvent,
} from '@/agent/packs/define-handler';
import type { MailRequest } from '@/common/alerting/channels/channel-request';
import { isLoopback } from '@/common/alerting/channels/loopback';
import { sendMail } from '@/common/node/delivery/send-mail';

/** Sends a templated email for each selected event. */
export default defineHandler({
  name: 'mail',
  summary: 'Sends an email to the configured contacts, if enabled.',
  on: ['check', 'group', 'compliance', 'node'],
  if: (happening, { parameters }) =>
    parameters.flag('enabled') &&
    parameters.texts('events').includes(happening.on) &&
    isNotifiable(happening, parameters.texts('severities')),
  async handle(happening, context) {
    const mail = mailOf(happening, context);
    if (mail.to.length === 0) {
      throw new Error('No recipients: parameter mail.contacts is empty.');
    }
    const { is, response } = await sendMail(mail);
    if (is !== 'delivered') throw new Error(response);
    return `${mail.subject}: ${response}`;
  },
});

function mailOf(happening: HandlerEvent, { parameters, node, wallMs, write }: HandlerContext) {
  const host = node.name.replace(/[^\w.-]/g, '-');
  const address = parameters.text('addr_from') || `opsbro@${host}`;
  const subject = write(parameters.text(`${happening.on}_subject_template`));
  return {
    is: 'mail',
    server: serverOf(parameters),
    from: { name: `OpsBro ${node.name}`, address },
    to: parameters.texts('contacts'),
    subject: subject.replace(/\s+/g, ' ').slice(0, 300),
    text: write(parameters.text(`${happening.on}_text_template`)),
    html: '',
    messageId: `<opsbro.${wallMs}.${subjectOf(happening).replace(/[^\w-]/g, '.')}@${host}>`,
    references: [],
  } satisfies MailRequest;
}

function serverOf(parameters: HandlerContext['parameters']): MailRequest['server'] {
  const [, host = '', given] =
    /^\[?(.*?)\]?(?::(\d{1,5}))?$/.exec(parameters.text('smtp_server')) ?? [];
  const isPlain = parameters.flag('unencrypted') || isLoopback(host);
  const security = parameters.flag('smtps') ? 'tls' : isPlain ? 'none' : 'starttls';
  const user = parameters.text('user');
  const usual = security === 'tls' ? 465 : user === '' ? 25 : 587;
  const port = given === undefined ? usual : Number(given);
  return { host, port, security, user, password: parameters.text('password') };
}

function subjectOf(happening: HandlerEvent): string {
  if (happening.on === 'check') return happening.check.id;
  if (happening.on === 'compliance') return happening.rules.id;
  return happening.on === 'group' ? happening.change.group : happening.change.id;
}

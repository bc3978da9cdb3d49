import type { ChannelKind, ChannelValues } from '../channel-kind';
import type { Delivery, MailRequest } from '../channel-request';
import { type ChannelUrl, loginText, parameterOf, queryText } from '../channel-url';
import { isLoopback } from '../loopback';
import { mailHtml } from '../text/mail-html';
import { inBytes } from '../text/marked-text';

const ADDRESS = String.raw`[^\s<>(),;:"@]{1,64}@[^\s<>(),;:"@]{1,255}`;

export const mail: ChannelKind = {
  name: 'mail',
  label: 'Email',
  help: 'Sends email through any SMTP server, with one thread per incident.',
  schemes: ['smtp', 'smtps', 'mailto', 'mailtos'],
  texts: ['subject', 'long'],
  fields: [
    {
      name: 'to',
      label: 'To',
      help: 'Separate multiple addresses with commas.',
      example: 'ops@example.com',
      form: new RegExp(`^${ADDRESS}(, ?${ADDRESS}){0,49}$`),
      expected: 'comma-separated addresses such as ops@example.com',
    },
    {
      name: 'from',
      label: 'From',
      help: 'An address that this account is allowed to send from.',
      example: 'opsbro@example.com',
      form: new RegExp(`^${ADDRESS}$`),
      expected: 'one address such as opsbro@example.com',
    },
    {
      name: 'host',
      label: 'Server',
      help: 'The SMTP host. Use localhost for a local server.',
      example: 'smtp.example.com',
      form: /^([\w.-]+|\[[\da-f:.]+\])$/i,
      expected: 'a host name or IP address without a port',
    },
    {
      name: 'port',
      label: 'Port',
      help: 'Default: 465 with TLS, 587 with a user, otherwise 25.',
      example: '587',
      isOptional: true,
      form: /^\d{1,5}$/,
      expected: 'a number',
    },
    {
      name: 'user',
      label: 'User',
      help: 'Only if the server requires authentication.',
      example: 'opsbro@example.com',
      isOptional: true,
    },
    {
      name: 'password',
      label: 'Password',
      help: 'Many providers require an app password, created in the account settings.',
      example: '…',
      isSecret: true,
      isOptional: true,
    },
    {
      name: 'security',
      label: 'Security',
      help: 'Certificates are always verified. Passwords are never sent unencrypted, except to localhost.',
      example: 'starttls',
      isOptional: true,
      choices: ['starttls', 'tls', 'none'],
    },
  ],
  problem: ({ host = '', password = '', security }) =>
    security === 'none' && password !== '' && !isLoopback(host)
      ? { field: 'security', problem: 'A password requires “Security” to be starttls or tls.' }
      : undefined,
  read,
  write({ host = '', port = '', user, password, to, from, security }) {
    const scheme = security === 'tls' ? 'smtps' : 'smtp';
    const at = port === '' ? host : `${host}:${port}`;
    const usestarttls = security === 'none' ? 'no' : undefined;
    const query = queryText({ from, to, usestarttls });
    return `${scheme}://${loginText(user, password)}${at}/${query}`;
  },
  target: ({ to = '' }) => to,
  requests,
};

function read(url: ChannelUrl): ChannelValues {
  const { scheme, user, password, port, path } = url;
  // `mailto:ops@example.com` uses the local mail server.
  if (url.host === '')
    return { to: path[0] ?? '', from: from(url), host: 'localhost', security: 'none' };
  const host = parameterOf(url, 'smtp') || url.host;
  const isMailto = scheme.startsWith('mailto');
  const account = isMailto && !user.includes('@') && user !== '' ? `${user}@${url.host}` : user;
  const sender = from(url) || (account.includes('@') ? account : '');
  return {
    to: parameterOf(url, 'to', 'toaddresses') || path.join() || (isMailto ? sender : ''),
    from: sender,
    host,
    port,
    user: account,
    password,
    security: securityOf(url),
  };
}

function from(url: ChannelUrl): string {
  return parameterOf(url, 'from', 'fromaddress');
}

function securityOf(url: ChannelUrl): string {
  const asked = parameterOf(url, 'encryption', 'mode').toLowerCase();
  if (url.scheme === 'smtps' || url.port === '465' || /^(implicittls|ssl)$/.test(asked))
    return 'tls';
  const isPlain = /^(no|false|0)$/i.test(parameterOf(url, 'usestarttls', 'starttls'));
  return isPlain || asked === 'insecure' ? 'none' : 'starttls';
}

/** All messages for an incident reference one ID, which threads them. */
function requests({ message, values, texts }: Delivery): MailRequest[] {
  const { host = '', port = '', user = '', password = '', to = '', from: sender = '' } = values;
  const { security: chosen = '' } = values;
  const security = (chosen || 'starttls') as MailRequest['server']['security'];
  const usual = security === 'tls' ? 465 : user === '' ? 25 : 587;
  const domain = sender.split('@').at(-1) ?? 'localhost';
  const subject = texts.subject(200);
  const idOf = (...words: readonly string[]) =>
    `<${words.map((word) => word.replace(/[^\w-]/g, '.')).join('.')}@${domain}>`;
  return [
    {
      is: 'mail',
      server: {
        host: host.replace(/^\[|\]$/g, ''),
        port: Number(port) || usual,
        security,
        user,
        password,
      },
      from: { name: `OpsBro ${message.source.name}`, address: sender },
      to: to.split(',').map((each) => each.trim()),
      subject,
      text: texts.long(inBytes(100_000)),
      html: mailHtml(message, subject, texts),
      messageId: idOf('opsbro', message.id),
      references: message.incidents.map(({ id, openedMs }) =>
        idOf('opsbro', message.source.name, id, String(openedMs)),
      ),
    },
  ];
}

import type { ChannelKind } from '../channel-kind';
import { type Delivery, linkOf, postJson } from '../channel-request';
import { loginText, parameterOf, queryText, serverOf, serverParts } from '../channel-url';
import { SERVER_FORM } from '../server-form';
import { inBytes } from '../text/marked-text';

export const ntfy: ChannelKind = {
  name: 'ntfy',
  label: 'ntfy',
  help: 'Sends push notifications through ntfy.sh or a self-hosted server.',
  schemes: ['ntfy', 'ntfys'],
  texts: ['subject', 'short'],
  fields: [
    {
      name: 'server',
      label: 'Server',
      help: 'On a public server, anyone who knows the topic can read it.',
      example: 'https://ntfy.sh',
      ...SERVER_FORM,
    },
    {
      name: 'topic',
      isSensitive: true,
      label: 'Topic',
      help: 'The topic that devices subscribe to. Choose a name that is hard to guess.',
      example: 'ops-7f3k2m',
      form: /^[\w-]{1,64}$/,
      expected: 'up to 64 letters, digits, _ and -',
    },
    {
      name: 'user',
      label: 'User',
      help: 'Only if the server requires authentication. Leave empty when using an access token.',
      example: 'opsbro',
      isOptional: true,
    },
    {
      name: 'password',
      label: 'Password or access token',
      help: 'Only if the server requires authentication.',
      example: 'tk_…',
      isSecret: true,
      isOptional: true,
    },
  ],
  read(url) {
    const { user, password, host, path } = url;
    const isToken =
      password === '' && (user.startsWith('tk_') || parameterOf(url, 'auth') === 'token');
    const token = parameterOf(url, 'token') || (isToken ? user : '');
    const login = token === '' ? { user, password } : { user: '', password: token };
    // Without a path, the host part is a topic on ntfy.sh.
    const isTopicAlone = path.length === 0;
    const server = isTopicAlone || host === '' ? 'ntfy.sh' : host;
    const topic = isTopicAlone ? host : (path.at(-1) ?? '');
    return { server: serverOf(url, path.slice(0, -1), server), topic, ...login };
  },
  write({ server = '', topic = '', user, password }) {
    const { at, ...query } = serverParts(server);
    return `ntfy://${loginText(user, password)}${at}/${topic}${queryText(query)}`;
  },
  // Without a password, the topic is the secret.
  target: ({ server = '', topic = '', password = '' }) =>
    `${serverParts(server).at}/${password === '' ? `${topic.slice(0, 3)}…` : topic}`,
  requests,
};

/** ntfy shows the first as an emoji. */
const TAGS = {
  critical: 'rotating_light',
  warning: 'warning',
  unknown: 'grey_question',
  ok: 'white_check_mark',
} as const;
/** 1 to 5. Priority 5 keeps ringing if the phone allows it. */
const PRIORITIES = { critical: 5, warning: 4, unknown: 3, ok: 3 } as const;

function requests({ message, values, texts }: Delivery) {
  const { server = '', topic = '', user = '', password = '' } = values;
  const url = linkOf(message);
  const body = {
    topic,
    title: texts.subject(200),
    message: texts.short(inBytes(4_000)),
    tags: [TAGS[message.severity], message.kind],
    priority: message.kind === 'reminder' ? 3 : PRIORITIES[message.severity],
    ...(url === undefined ? {} : { click: url }),
  };
  return [postJson(`${server.replace(/\/+$/, '')}/`, body, login(user, password))];
}

function login(user: string, password: string): Readonly<Record<string, string>> {
  if (password === '') return {};
  if (user === '') return { authorization: `Bearer ${password}` };
  const bytes = new TextEncoder().encode(`${user}:${password}`);
  return { authorization: `Basic ${btoa(String.fromCharCode(...bytes))}` };
}

import type { ChannelKind } from '../channel-kind';
import { type Delivery, linkOf, postJson } from '../channel-request';
import { parameterOf, queryText, serverOf, serverParts } from '../channel-url';
import { SERVER_FORM } from '../server-form';
import { inBytes } from '../text/marked-text';

export const gotify: ChannelKind = {
  name: 'gotify',
  label: 'Gotify',
  help: 'Sends push notifications through your Gotify server.',
  schemes: ['gotify', 'gotifys'],
  texts: ['subject', 'short'],
  fields: [
    {
      name: 'server',
      label: 'Server',
      help: 'The URL of the Gotify server.',
      example: 'https://push.example.com',
      ...SERVER_FORM,
    },
    {
      name: 'token',
      label: 'Token',
      help: 'An application token from the “Apps” page.',
      example: 'AzyoeNS.D4iJLVa',
      isSecret: true,
      form: /^[\w.-]+$/,
      expected: 'a token such as AzyoeNS.D4iJLVa',
    },
  ],
  read(url) {
    const asked = parameterOf(url, 'token');
    const path = asked === '' ? url.path.slice(0, -1) : url.path;
    const base = path.at(-1) === 'message' ? path.slice(0, -1) : path;
    return { server: serverOf(url, base), token: asked || (url.path.at(-1) ?? '') };
  },
  write({ server = '', token = '' }) {
    const { at, ...query } = serverParts(server);
    return `gotify://${at}/${token}${queryText(query)}`;
  },
  target: ({ server = '' }) => serverParts(server).at,
  requests,
};

/** 0 to 10. Phones ring at 8 and above. */
const PRIORITIES = { critical: 8, warning: 5, unknown: 4, ok: 4 } as const;

function requests({ message, values, texts }: Delivery) {
  const { server = '', token = '' } = values;
  const url = linkOf(message);
  const click = url === undefined ? {} : { 'client::notification': { click: { url } } };
  const body = {
    title: texts.subject(200),
    message: texts.short(inBytes(8_000)),
    priority: message.kind === 'reminder' ? 4 : PRIORITIES[message.severity],
    extras: { 'client::display': { contentType: 'text/plain' }, ...click },
  };
  return [postJson(`${server.replace(/\/+$/, '')}/message`, body, { 'x-gotify-key': token })];
}

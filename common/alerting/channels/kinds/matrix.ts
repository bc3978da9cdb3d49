import type { Json } from '@/common/base/json';
import type { ChannelKind } from '../channel-kind';
import {
  type Delivery,
  postJson,
  shouldBroadcast,
  textIn,
  threadOf,
  threadsFrom,
} from '../channel-request';
import { loginText, parameterOf, queryText, serverOf, serverParts } from '../channel-url';
import { SERVER_FORM } from '../server-form';
import { HTML } from '../text/html-text';
import { inBytes } from '../text/marked-text';

export const matrix: ChannelKind = {
  name: 'matrix',
  label: 'Matrix',
  help: 'Posts to a room on any homeserver. The account must be a member of the room.',
  schemes: ['matrix', 'matrixs'],
  texts: ['long'],
  fields: [
    {
      name: 'server',
      label: 'Homeserver',
      help: 'The client API URL.',
      example: 'https://matrix.example.com',
      ...SERVER_FORM,
    },
    {
      name: 'token',
      label: 'Access token',
      help: 'In Element, open the account settings, then “Help & About” → “Advanced”.',
      example: 'syt_…',
      isSecret: true,
      form: /^[!-~]+$/,
      expected: 'an access token such as syt_…',
    },
    {
      name: 'room',
      label: 'Room',
      help: 'The internal room ID from “Advanced” in the room settings.',
      example: '!abcdef:example.com',
      form: /^![^\s,/]+$/,
      expected: 'an ID starting with !',
    },
  ],
  read(url) {
    const room = parameterOf(url, 'rooms', 'room') || (url.path[0] ?? '');
    return { server: serverOf(url, []), token: url.password || url.user, room };
  },
  write({ server = '', token = '', room = '' }) {
    const { at, ...query } = serverParts(server);
    return `matrix://${loginText('', token)}${at}/${queryText({ rooms: room, ...query })}`;
  },
  target: ({ room = '' }) => room,
  requests,
};

function requests(delivery: Delivery) {
  const { message, values, texts } = delivery;
  const { server = '', token = '', room = '' } = values;
  const root = threadOf(delivery);
  const reply = { 'm.in_reply_to': { event_id: root ?? '' } };
  const thread = { rel_type: 'm.thread', event_id: root ?? '', is_falling_back: true, ...reply };
  const body = {
    msgtype: 'm.text',
    body: texts.long(inBytes(20_000)),
    format: 'org.matrix.custom.html',
    formatted_body: texts.long(HTML),
    // Host data must not trigger mentions.
    'm.mentions': {},
    // Thread messages are visible only to users who open the thread.
    ...(root === undefined ? {} : { 'm.relates_to': shouldBroadcast(message) ? reply : thread }),
  };
  // The transaction ID is stable across retries, so the server deduplicates them.
  const path = `rooms/${encodeURIComponent(room)}/send/m.room.message/${encodeURIComponent(message.id)}`;
  const url = `${server.replace(/\/+$/, '')}/_matrix/client/v3/${path}`;
  const request = postJson(url, body, { authorization: `Bearer ${token}` });
  const evaluate = (answer: Json) => threadsFrom(delivery, textIn(answer, 'event_id'));
  return [{ ...request, method: 'PUT' as const, evaluateResponse: evaluate }];
}

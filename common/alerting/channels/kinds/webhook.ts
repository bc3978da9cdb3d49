import type { Json } from '@/common/base/json';
import type { ChannelKind } from '../channel-kind';
import { type Delivery, postJson } from '../channel-request';
import { loginText } from '../channel-url';
import { inBytes } from '../text/marked-text';
import { workflowFix } from './teams';

export const webhook: ChannelKind = {
  name: 'webhook',
  label: 'Webhook',
  help: 'Sends JSON to your endpoint, signed according to standardwebhooks.com.',
  schemes: ['webhook+https', 'webhook+http', 'generic+https', 'generic+http', 'generic', 'webhook'],
  receivesAllIncidents: true,
  texts: ['subject', 'long'],
  fields: [
    {
      name: 'address',
      isSensitive: true,
      label: 'URL',
      help: 'Notifications are sent as POST requests.',
      example: 'https://example.com/alerts',
      form: /^https?:\/\/[^\s/?#@]+([/?][^\s#]*)?$/,
      expected: 'a URL such as https://example.com/alerts, without a password',
    },
    {
      name: 'secret',
      label: 'Secret',
      help: 'Used by the receiver to verify signatures: whsec_ followed by 24 to 64 random bytes in base64.',
      example: 'whsec_…',
      isSecret: true,
      isOptional: true,
      form: /^whsec_[A-Za-z0-9+/]{32,86}={0,2}$/,
      expected: 'whsec_ followed by 24 to 64 bytes in base64',
    },
  ],
  read({ scheme, password, rest }) {
    const plain = scheme.endsWith('+http') ? 'http' : 'https';
    const behind = rest.replace(/^\/\/[^/?#]*@/, '//');
    return { address: `${plain}:${behind}`, secret: password };
  },
  write({ address = '', secret }) {
    return `webhook+${address.replace('://', `://${loginText('', secret)}`)}`;
  },
  target: ({ address = '' }) => /^https?:\/\/([^/?#]+)/.exec(address)?.[1] ?? '',
  requests,
};

/** The message data and rendered texts in a Standard Webhooks envelope. */
export function envelopeOf({ message, texts }: Pick<Delivery, 'message' | 'texts'>): Json {
  const text = texts.long(inBytes(60_000));
  return {
    type: `alert.${message.kind}`,
    timestamp: new Date(message.createdMs).toISOString(),
    data: { ...(message as unknown as Record<string, Json>), subject: texts.subject(300), text },
  };
}

function requests(delivery: Delivery) {
  const { address = '', secret = '' } = delivery.values;
  const request = { ...postJson(address, envelopeOf(delivery)), findFix: workflowFix };
  const { id } = delivery.message;
  return [
    secret === ''
      ? { ...request, headers: { ...request.headers, 'webhook-id': id } }
      : { ...request, signing: { id, secret } },
  ];
}

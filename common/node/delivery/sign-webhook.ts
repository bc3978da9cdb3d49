import { createHmac } from 'node:crypto';

export interface SignedContent {
  readonly id: string;
  readonly atMs: number;
  readonly body: string;
}

/**
 * Headers that let a receiver verify a webhook's sender and freshness.
 * @param secret `whsec_` followed by the base64 key.
 * @see https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md
 */
export function signatureHeaders(
  { id, atMs, body }: SignedContent,
  secret: string,
): Readonly<Record<string, string>> {
  const timestamp = String(Math.floor(atMs / 1_000));
  const key = Buffer.from(secret.replace(/^whsec_/, ''), 'base64');
  const signature = createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64');
  return {
    'webhook-id': id,
    'webhook-timestamp': timestamp,
    'webhook-signature': `v1,${signature}`,
  };
}

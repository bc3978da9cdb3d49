import { z } from 'zod';
import { hashOfText } from '@/common/node/text-hash';
import { textHash } from '@/common/packs/pack-revision';
import {
  FILES_REQUESTED_MAX,
  packTexts,
  type SignedPackDeployment,
} from '@/common/protocol/pack-deployments';

/** The peer request topic for packs. */
export const PACKS = 'packs';

/** The number of rejected deployments remembered. */
export const REFUSED_MAX = 20;

const revision = z.number().int().min(0);

/** Requests from an agent without a server to a peer in its zone. */
export const packRequest = z.discriminatedUnion('ask', [
  /**
   * The response is `availablePacks`: newer deployments, except rejected ones, identified by
   * `deploymentHash`.
   */
  z.object({
    ask: z.literal('orders'),
    global: revision,
    own: revision,
    refused: z.array(textHash).max(REFUSED_MAX).default([]),
  }),
  /** The response holds the contents for a non-empty prefix of these hashes. */
  z.object({ ask: z.literal('texts'), hashes: z.array(textHash).min(1).max(FILES_REQUESTED_MAX) }),
]);

export type PackRequest = z.input<typeof packRequest>;

/** Requests are JSON, but keys are binary. */
const bytes = z
  .base64()
  .max(128)
  .transform((text) => new Uint8Array(Buffer.from(text, 'base64')));

const heldOrder = z.object({ text: z.string(), publicKey: bytes, signature: bytes });

/** Server-signed deployments; null if there is none newer. */
export const availablePacks = z.object({ global: heldOrder.nullable(), own: heldOrder.nullable() });

export const availableFiles = packTexts;

export function storedDeploymentJson({ text, publicKey, signature }: SignedPackDeployment) {
  const base64 = (value: Uint8Array) => Buffer.from(value).toString('base64');
  return { text, publicKey: base64(publicKey), signature: base64(signature) };
}

/** Covers all fields, so a different signature makes a different deployment. */
export function deploymentHash(signed: SignedPackDeployment): string {
  return hashOfText(JSON.stringify(storedDeploymentJson(signed)));
}

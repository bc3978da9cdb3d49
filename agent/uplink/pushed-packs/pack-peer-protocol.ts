import { z } from 'zod';
import { hashOfText } from '@/common/node/text-hash';
import { textHash } from '@/common/packs/pack-revision';
import {
  FILES_REQUESTED_MAX,
  packTexts,
  type SignedPackDeployment,
} from '@/common/protocol/pack-deployments';

/** The topic of letters about packs. */
export const PACKS = 'packs';

/** The number of rejected deployments remembered. */
export const REFUSED_MAX = 20;

const revision = z.number().int().min(0);

/** What an agent without a server asks another one of its zone. */
export const packRequest = z.discriminatedUnion('ask', [
  /** Answered with `availablePacks`: what is newer than what it runs, and none that it refused, by `deploymentHash`. */
  z.object({
    ask: z.literal('orders'),
    global: revision,
    own: revision,
    refused: z.array(textHash).max(REFUSED_MAX).default([]),
  }),
  /** Answered with the texts of the first of these, at least one. */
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

/** Of all that it consists of: one with another signature is another order. */
export function deploymentHash(signed: SignedPackDeployment): string {
  return hashOfText(JSON.stringify(storedDeploymentJson(signed)));
}

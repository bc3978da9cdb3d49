import { z } from 'zod';
import { moment } from '@/common/base/moment';
import { machineText } from '@/common/base/text';
import { zoneName } from '@/common/fleet/member';
import { packScope, revisionFiles, textHash } from '@/common/packs/pack-revision';
import { bytes } from './session';
import { transcript } from './transcript';

/** How long an agent may take what was signed: who copies an order cannot put it to use later. */
export const DEPLOYMENT_VALID_MS = 24 * 3_600_000;

/** A node that was away for longer has caught up with another revision since. */
export const UNDONE_MAX = 50;

/** The packs of one level as a server wants them, from the first file to the last. */
export const packDeployment = z.strictObject({
  scope: packScope,
  /** Grows with every change. */
  revision: z.number().int().min(1),
  issuedMs: moment,
  expiresMs: moment,
  files: revisionFiles,
  /** Rolled-back revisions, whose rule changes the node must revert. */
  undone: z.array(z.number().int().min(1)).max(UNDONE_MAX).optional(),
  /** Deployed to all nodes, so peers may forward it. */
  isForAll: z.literal(true).optional(),
});

export type PackDeployment = z.infer<typeof packDeployment>;

/** Two of them fit into a frame. */
const ORDER_LENGTH_MAX = 500_000;

/** Signed as text, so that forwarding needs no canonical encoding. */
const signedPackOrder = z.strictObject({
  /** A `PackDeployment` as JSON. */
  text: z.string().max(ORDER_LENGTH_MAX),
  /** Of the server, raw Ed25519; agents know its fingerprint. */
  publicKey: bytes(32),
  /** Over `packDeploymentTranscript`. */
  signature: bytes(64),
});

export type SignedPackDeployment = z.infer<typeof signedPackOrder>;

export function packDeploymentTranscript(text: string): Uint8Array<ArrayBuffer> {
  return transcript('opsbro packs v1', [text]);
}

/** An agent's pack subscription input. Older agents send none. */
export const packsWanted = z.strictObject({
  /** It understands `isForAll`, and hands on what others may have. */
  handsOn: z.boolean(),
});

export type PacksWanted = z.infer<typeof packsWanted>;

/** The server's deployments for an agent; null for a scope without revisions. */
export const packDeployments = z.strictObject({
  /** Where the node belongs. */
  zone: zoneName,
  global: signedPackOrder.nullable(),
  /** Of that zone. */
  own: signedPackOrder.nullable(),
});

export type PackDeployments = z.infer<typeof packDeployments>;

export const FILES_REQUESTED_MAX = 200;

/** Texts of files by their hashes; a server gives those that fit into an answer, at least one. */
export const packTextsRequest = z.strictObject({
  hashes: z.array(textHash).min(1).max(FILES_REQUESTED_MAX),
});

export const packTexts = z.array(z.string());

/** An agent's deployment status for one scope. */
const scopeTaken = z.strictObject({
  scope: packScope,
  /** What it runs; 0 for nothing. */
  revision: z
    .number()
    .int()
    .min(0)
    .max(2 ** 31 - 1),
  /** The last that it did not take; 0 for none. */
  refused: z
    .number()
    .int()
    .min(0)
    .max(2 ** 31 - 1),
  /** Why, or what keeps it from taking one that it tries again. */
  reason: machineText(1_024),
});

export type ScopeApplied = z.infer<typeof scopeTaken>;

export const packsApplied = z.strictObject({ scopes: z.array(scopeTaken).max(2) });

export type PacksApplied = z.infer<typeof packsApplied>;

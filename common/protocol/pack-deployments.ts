import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { zoneName } from '@/common/fleet/member';
import { outstandingReport } from '@/common/packs/node-convergence';
import { packScope, revisionFiles, textHash } from '@/common/packs/pack-revision';
import { nodeSettings } from '@/common/packs/parameters/node-settings';
import { bytes } from './session';
import { transcript } from './transcript';

/** Validity of a signed deployment, which limits replay. */
export const DEPLOYMENT_VALID_MS = 24 * 3_600_000;

/** A node that was offline for longer catches up through a later revision. */
export const UNDONE_MAX = 50;

/** The complete desired pack files for one level. */
export const packDeployment = z.strictObject({
  scope: packScope,
  /** Increases with each change. */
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

/** Two deployments fit in one frame. */
const DEPLOYMENT_LENGTH_MAX = 500_000;

/** Signed as text, so that forwarding needs no canonical encoding. */
const signedPackDeployment = z.strictObject({
  /** A `PackDeployment` as JSON. */
  text: z.string().max(DEPLOYMENT_LENGTH_MAX),
  /** The server's raw Ed25519 key, whose fingerprint agents know. */
  publicKey: bytes(32),
  /** Over `packDeploymentTranscript`. */
  signature: bytes(64),
});

export type SignedPackDeployment = z.infer<typeof signedPackDeployment>;

export function packDeploymentTranscript(text: string): Uint8Array<ArrayBuffer> {
  return transcript('opsbro packs v1', [text]);
}

/** An agent's pack subscription input. Older agents send none. */
export const packSubscription = z.strictObject({
  /** Whether the agent supports `isForAll` and forwards such deployments to peers. */
  handsOn: z.boolean(),
});

export type PackSubscription = z.infer<typeof packSubscription>;

/** The server's deployments for an agent; null for a scope without revisions. */
export const packDeployments = z.strictObject({
  /** The node's zone. */
  zone: zoneName,
  global: signedPackDeployment.nullable(),
  /** The zone's deployment. */
  own: signedPackDeployment.nullable(),
});

export type PackDeployments = z.infer<typeof packDeployments>;

/** What the server sends. Only agents with the capability `node-parameters` get `node`. */
export const nodeDeployments = packDeployments.extend({ node: nodeSettings.optional() });

export type NodeDeployments = z.infer<typeof nodeDeployments>;

export const FILES_REQUESTED_MAX = 200;

/** Requests file contents by hash. The server returns as many as fit, and at least one. */
export const packTextsRequest = z.strictObject({
  hashes: z.array(textHash).min(1).max(FILES_REQUESTED_MAX),
});

export const packTexts = z.array(z.string());

/** An agent's deployment status for one scope. */
const scopeStatus = z.strictObject({
  scope: packScope,
  /** Applied revision; 0 for none. */
  revision: z
    .number()
    .int()
    .min(0)
    .max(2 ** 31 - 1),
  /** Last rejected revision; 0 for none. */
  refused: z
    .number()
    .int()
    .min(0)
    .max(2 ** 31 - 1),
  /** The rejection reason, or the error of a revision being retried. */
  reason: machineText(1_024),
});

export type ScopeApplied = z.infer<typeof scopeStatus>;

export const packsApplied = z.strictObject({
  scopes: z.array(scopeStatus).max(2),
  outstanding: outstandingReport.optional(),
  /** Only `outstanding` differs from the previous message. */
  isRepeated: z.boolean().optional(),
});

export type PacksApplied = z.infer<typeof packsApplied>;

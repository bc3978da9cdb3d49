import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { bytes } from './session';
import { nonceParts, type SessionNonces, transcript } from './transcript';

/** Facts that help an operator identify an enrolling host. */
export const enrolmentFacts = z.strictObject({
  hostname: machineText(255, 1),
  os: machineText(128),
  kernel: machineText(128),
  architecture: machineText(32),
  /** See machine-id(5); empty where there is none. */
  machineId: machineText(64),
  bootId: machineText(64),
  /** Without loopback and link-local ones. */
  addresses: z.array(machineText(64)).max(16),
  /** MAC address of the first interface that has one; otherwise empty. */
  mac: machineText(32),
  /** Vendor and product from the firmware, which identify virtual machines. */
  hardware: machineText(128),
  cpuCount: z.number().int().min(0).max(100_000),
  memoryBytes: z
    .number()
    .min(0)
    .max(2 ** 60),
});

export type EnrolmentFacts = z.infer<typeof enrolmentFacts>;

/** Sent by an enrolling host after the server has authenticated. */
export const enrolmentRequest = z.strictObject({
  protocol: z.number().int(),
  tokenId: z.string().regex(/^[a-z2-7]{8,32}$/),
  /** Signature of `enrolmentTranscript` with the token's seed. */
  tokenSignature: bytes(64),
  /** The node's self-generated raw Ed25519 key, 32 bytes. */
  publicKey: bytes(32),
  /** Signature of the same transcript with the node's key. */
  signature: bytes(64),
  agentVersion: machineText(64, 1),
  /** JSON of `EnrolmentFacts`: as text, because it is signed. */
  factsJson: z.string().max(8_192),
});

export type EnrolmentRequest = z.infer<typeof enrolmentRequest>;

export function enrolmentTranscript(
  nonces: SessionNonces,
  request: Pick<EnrolmentRequest, 'tokenId' | 'publicKey' | 'factsJson'>,
): Uint8Array<ArrayBuffer> {
  const { tokenId, publicKey, factsJson } = request;
  return transcript('opsbro enrol v2', [...nonceParts(nonces), tokenId, publicKey, factsJson]);
}

export interface Enrolled {
  readonly nodeId: string;
  readonly admission: 'active' | 'pending';
}

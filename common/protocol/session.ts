import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { capabilityList } from './capabilities';
import { TICKET_BYTES } from './ticket';
import { nonceParts, type SessionNonces, transcript } from './transcript';

export const bytes = (...lengths: readonly number[]) =>
  z
    .instanceof(Uint8Array)
    .refine((value) => lengths.includes(value.length), `expected ${lengths.join(' or ')} bytes`);

/**
 * TLS channel binding for session proofs. `exporter`: keying material (RFC 5705), which prevents
 * relay by a man in the middle. `none`: plain text on loopback, or a public CA certificate, where a
 * proxy may terminate TLS.
 */
export const BINDINGS = ['exporter', 'none'] as const;
export type BindingKind = (typeof BINDINGS)[number];

/** The label under which both sides export keying material; 32 bytes, no context. */
export const EXPORTER_LABEL = 'EXPORTER-opsbro-session';
export const EXPORTER_BYTES = 32;

/** The first message of a connection. It reveals nothing about the agent. */
export const challengeRequest = z.strictObject({
  protocol: z.number().int(),
  /** 32 random bytes that the server has to sign. */
  nonce: bytes(32),
  binding: z.enum(BINDINGS),
});

export type ChallengeRequest = z.infer<typeof challengeRequest>;

/** The maximum length of the server's key endorsement chain. */
export const SERVER_KEYS_MAX = 32;

/** A server public key, endorsed so that agents that know an earlier key can trust it. */
export interface ServerKeyLink {
  /** Raw Ed25519, 32 bytes. */
  readonly publicKey: Uint8Array;
  /** The previous key's signature of `endorsementTranscript`; empty for the first key. */
  readonly endorsement: Uint8Array;
  /** Fingerprint of that key; empty for the first. */
  readonly endorsedBy: string;
  readonly isRetired: boolean;
}

/** The server's proof of identity and the nonce for the agent to sign. */
export interface Challenge {
  readonly protocol: number;
  /** 32 random bytes, for this connection only. */
  readonly nonce: Uint8Array;
  readonly serverTimeMs: number;
  /** Fingerprint of the key that signed. */
  readonly keyId: string;
  /** The oldest first. */
  readonly keys: readonly ServerKeyLink[];
  /** Ed25519 over `serverTranscript`. */
  readonly signature: Uint8Array;
}

export function serverTranscript(
  nonces: SessionNonces,
  keyId: string,
  keys: readonly ServerKeyLink[],
): Uint8Array<ArrayBuffer> {
  const chain = keys.flatMap(({ publicKey, endorsement, endorsedBy, isRetired }) => [
    publicKey,
    endorsement,
    endorsedBy,
    isRetired ? 'retired' : 'active',
  ]);
  return transcript('opsbro server v2', [...nonceParts(nonces), keyId, ...chain]);
}

/** The bytes that a server key signs to endorse its successor. */
export function endorsementTranscript(nextPublicKey: Uint8Array): Uint8Array<ArrayBuffer> {
  return transcript('opsbro endorse v2', [nextPublicKey]);
}

export const NODE_NAME_LENGTH_MAX = 128;

/** About three centuries. Greater skew is meaningless. */
const SKEW_MS_MAX = 1e13;

/** The agent's proof of key possession, sent after the server has authenticated. */
export const sessionProof = z.strictObject({
  protocol: z.number().int(),
  /** Raw Ed25519 public key (RFC 8032), 32 bytes. */
  publicKey: bytes(32),
  /** Ed25519 over `agentTranscript`, 64 bytes. */
  signature: bytes(64),
  /** The node's latest ticket; empty before the first session. */
  ticket: bytes(0, TICKET_BYTES),
  agentVersion: machineText(64, 1),
  /** The commit of the agent's build (since protocol 10). */
  commit: machineText(64).optional(),
  /** Since protocol 10. */
  capabilities: capabilityList.optional(),
  hostname: machineText(255, 1),
  /** The configured name. A display name takes precedence. */
  name: machineText(NODE_NAME_LENGTH_MAX, 1).optional(),
  /** The kernel's id of this boot; empty where there is none. */
  bootId: machineText(64),
  /** See machine-id(5); empty where there is none. */
  machineId: machineText(64),
  /** Agent wall time minus server wall time, measured from the challenge. */
  clockSkewMs: z.number().min(-SKEW_MS_MAX).max(SKEW_MS_MAX),
  /** The relaying node (since protocol 3); absent for a direct connection. */
  through: z
    .string()
    .regex(/^[a-z2-7]{26}$/)
    .optional(),
  /** This run of the agent: reports are numbered from 1 within it. */
  epoch: z.string().regex(/^[0-9a-z]{16,32}$/),
});

export type SessionProof = z.infer<typeof sessionProof>;

export function agentTranscript(
  nonces: SessionNonces,
  proof: Pick<SessionProof, 'publicKey' | 'epoch' | 'ticket' | 'machineId'>,
): Uint8Array<ArrayBuffer> {
  const { publicKey, epoch, ticket, machineId } = proof;
  return transcript('opsbro agent v2', [
    ...nonceParts(nonces),
    publicKey,
    epoch,
    ticket,
    machineId,
  ]);
}

export interface SessionOpened {
  readonly nodeId: string;
  /** The server's clock, to measure the skew. */
  readonly serverTimeMs: number;
  /** `pending`: no reports are accepted until the node is approved. */
  readonly admission: 'active' | 'pending';
  /**
   * The agent stores and confirms it, then presents it in the next session. Empty while pending.
   */
  readonly ticket: Uint8Array<ArrayBuffer>;
  /** Whether an admin requested a key rotation. */
  readonly isKeyAsked: boolean;
  /** Received reports for each known epoch, as inclusive ranges. */
  readonly received: readonly ReceivedRange[];
}

export interface ReceivedRange {
  readonly epoch: string;
  readonly first: number;
  readonly last: number;
}

/** Confirms that the agent has persisted this session's ticket. */
export const ticketConfirmation = z.strictObject({ ticket: bytes(TICKET_BYTES) });

export type TicketConfirmation = z.infer<typeof ticketConfirmation>;

/** Key rotation proof, signed by both keys in a session authenticated with the old one. */
export const newKeyProof = z.strictObject({
  publicKey: bytes(32),
  /** Signatures of `agentKeyTranscript` by the old and new keys. */
  oldSignature: bytes(64),
  newSignature: bytes(64),
});

export type NewKeyProof = z.infer<typeof newKeyProof>;

export function agentKeyTranscript(
  nonces: SessionNonces,
  oldPublicKey: Uint8Array,
  newPublicKey: Uint8Array,
): Uint8Array<ArrayBuffer> {
  return transcript('opsbro agent-key v2', [...nonceParts(nonces), oldPublicKey, newPublicKey]);
}

import { randomBytes } from 'node:crypto';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { fingerprintOf, isSignedBy } from '@/common/node/ed25519';
import {
  type Challenge,
  endorsementTranscript,
  type ServerKeyLink,
  serverTranscript,
} from '@/common/protocol/session';
import type { SessionNonces } from '@/common/protocol/transcript';
import { CHALLENGE_PROTOCOL, PROTOCOL } from '@/common/protocol/version';
import { PROXY_HINT } from './channel';
import type { ServerLink } from './server-link';

/** A server authenticated on this connection. */
export interface ProvenServer {
  readonly protocol: number;
  readonly nonces: SessionNonces;
  /** The keys to trust from now on: those that the server has not retired. */
  readonly pins: readonly string[];
  /** The local wall clock minus the server's, at the midpoint of the round trip. */
  readonly clockSkewMs: number;
}

/**
 * Authenticates the server before any node data is sent.
 * @param pins fingerprints of the trusted keys
 * @throws {AppError} UNAUTHENTICATED on failure; INVALID for an unsupported protocol
 */
export async function authenticateServer(
  link: ServerLink,
  pins: readonly string[],
  clock: Clock,
): Promise<ProvenServer> {
  await link.opened;
  const { kind, binding } = link.channel();
  const agentNonce = new Uint8Array(randomBytes(32));
  const askedMs = clock.wallMs();
  const request = { protocol: CHALLENGE_PROTOCOL, nonce: agentNonce, binding: kind };
  const challenge = await link.challenge(request);
  const clockSkewMs = Math.round((askedMs + clock.wallMs()) / 2 - challenge.serverTimeMs);
  const nonces = { agentNonce, serverNonce: challenge.nonce, binding };
  checkServer(challenge, nonces, pins);
  return {
    protocol: Math.min(PROTOCOL, challenge.protocol),
    nonces,
    pins: challenge.keys
      .filter(({ isRetired }) => !isRetired)
      .map(({ publicKey }) => fingerprintOf(publicKey)),
    clockSkewMs,
  };
}

function checkServer(
  { keys, keyId, signature }: Challenge,
  nonces: SessionNonces,
  pins: readonly string[],
): void {
  if (pins.length === 0) {
    throw new AppError(
      'UNAUTHENTICATED',
      'This node has no trusted server key: run "opsbro agent join" with a join string.',
    );
  }
  const byId = new Map(keys.map((link) => [fingerprintOf(link.publicKey), link]));
  const signer = byId.get(keyId);
  if (signer === undefined || signer.isRetired || !isTrusted(signer, byId, pins)) {
    throw new AppError(
      'UNAUTHENTICATED',
      'The server key has changed: this is a different server, or the connection is intercepted. If it was reinstalled, run "opsbro agent join" with a new join string.',
    );
  }
  if (isSignedBy(signer.publicKey, serverTranscript(nonces, keyId, keys), signature)) return;
  throw new AppError(
    'UNAUTHENTICATED',
    `Server authentication failed: the connection is intercepted. No data was sent.${nonces.binding.length === 0 ? '' : ` ${PROXY_HINT}`}`,
  );
}

/** Follows the endorsement chain from the signing key to a pinned key. */
function isTrusted(
  signer: ServerKeyLink,
  byId: ReadonlyMap<string, ServerKeyLink>,
  pins: readonly string[],
): boolean {
  let link = signer;
  for (let steps = 0; steps <= byId.size; steps++) {
    if (pins.includes(fingerprintOf(link.publicKey))) return true;
    const parent = byId.get(link.endorsedBy);
    if (parent === undefined) return false;
    const endorsed = endorsementTranscript(link.publicKey);
    if (!isSignedBy(parent.publicKey, endorsed, link.endorsement)) return false;
    link = parent;
  }
  return false;
}

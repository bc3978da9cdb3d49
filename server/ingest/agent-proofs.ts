import { randomBytes } from 'node:crypto';
import { AppError } from '@/common/base/errors';
import { isSignedBy } from '@/common/node/ed25519';
import { type EnrolmentRequest, enrolmentTranscript } from '@/common/protocol/enrolment';
import {
  agentKeyTranscript,
  agentTranscript,
  type Challenge,
  type ChallengeRequest,
  type NewKeyProof,
  type SessionProof,
} from '@/common/protocol/session';
import type { SessionNonces } from '@/common/protocol/transcript';
import { PROTOCOL, PROTOCOL_MIN, supportsProtocol } from '@/common/protocol/version';
import type { ServerIdentity } from '@/server/access/identity/server-identity';
import type { AgentPeer } from './agent-peer';

const WRONG_SECRET = 'Join string rejected: incorrect secret. Copy the whole string again.';

/** Mutual authentication for one connection: the server first, then the agent. */
export interface AgentProofs {
  /** @throws {AppError} INVALID for an unsupported protocol or channel binding */
  challenge(request: ChallengeRequest | undefined, serverTimeMs: number): Promise<Challenge>;
  /** @throws {AppError} UNAUTHENTICATED */
  checkSession(proof: SessionProof): void;
  checkEnrolment(request: EnrolmentRequest, tokenKey: Uint8Array): void;
  checkNewKey(proof: NewKeyProof, oldPublicKey: Uint8Array): void;
}

/** @param onSpoken called when the peer sends an agent protocol message */
export function createAgentProofs(
  identity: ServerIdentity,
  peer: AgentPeer,
  onSpoken: () => void,
): AgentProofs {
  const serverNonce = new Uint8Array(randomBytes(32));
  let nonces: SessionNonces | undefined;

  function agreed(): SessionNonces {
    if (nonces !== undefined) return nonces;
    throw new AppError('FORBIDDEN', 'Request the challenge first.');
  }

  function check(
    publicKey: Uint8Array,
    transcript: Uint8Array,
    signature: Uint8Array,
    why = 'The signature does not match the key.',
  ): void {
    if (isSignedBy(publicKey, transcript, signature)) return;
    throw new AppError('UNAUTHENTICATED', why);
  }

  return {
    async challenge(request, serverTimeMs) {
      checkProtocol(request?.protocol);
      if (request === undefined) throw new AppError('INVALID', 'The data to sign is missing.');
      if (nonces !== undefined)
        throw new AppError('FORBIDDEN', 'Only one challenge is allowed per connection.');
      const binding = bindingFor(request, peer);
      nonces = { agentNonce: request.nonce, serverNonce, binding };
      onSpoken();
      const proof = await identity.prove(nonces);
      return { protocol: PROTOCOL, nonce: serverNonce, serverTimeMs, ...proof };
    },

    checkSession(proof) {
      checkProtocol(proof.protocol);
      check(proof.publicKey, agentTranscript(agreed(), proof), proof.signature);
    },

    checkEnrolment(request, tokenKey) {
      checkProtocol(request.protocol);
      const transcript = enrolmentTranscript(agreed(), request);
      check(request.publicKey, transcript, request.signature);
      check(tokenKey, transcript, request.tokenSignature, WRONG_SECRET);
    },

    checkNewKey({ publicKey, oldSignature, newSignature }, oldPublicKey) {
      const transcript = agentKeyTranscript(agreed(), oldPublicKey, publicKey);
      check(oldPublicKey, transcript, oldSignature);
      check(publicKey, transcript, newSignature);
    },
  };
}

function bindingFor({ binding }: ChallengeRequest, peer: AgentPeer): Uint8Array {
  if (binding === 'none') {
    if (peer.mayBeUnbound) return new Uint8Array();
    throw new AppError(
      'INVALID',
      "The agent saw a CA-signed certificate, but this server's is self-signed. The connection may be intercepted.",
    );
  }
  if (peer.exporter !== undefined) return peer.exporter;
  throw new AppError(
    'INVALID',
    'TLS terminates at a proxy with an untrusted certificate. Install a certificate that the agents trust on the proxy.',
  );
}

/** Protocol 1 agents send no version in the challenge request. */
function checkProtocol(protocol = 1): void {
  if (supportsProtocol(protocol)) return;
  throw new AppError(
    'INVALID',
    `This server supports protocol ${PROTOCOL_MIN} to ${PROTOCOL}, the agent uses ` +
      `${protocol}: install the agent that comes with the server.`,
  );
}

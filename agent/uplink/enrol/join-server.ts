import type { Identity } from '@/agent/cluster/identity';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { signerOfSeed } from '@/common/node/ed25519';
import {
  type Enrolled,
  type EnrolmentFacts,
  enrolmentTranscript,
} from '@/common/protocol/enrolment';
import type { JoinString } from '@/common/protocol/join-string';
import { authenticateServer } from '../authenticate-server';
import { asAppError } from '../server-error';
import { type Connect, connectServer, type ServerLink } from '../server-link';
import { agentSocketUrl, isLoopback } from '../server-url';

export interface JoinOptions {
  readonly join: JoinString;
  readonly identity: Identity;
  readonly facts: EnrolmentFacts;
  readonly agentVersion: string;
  readonly clock: Clock;
  readonly connect?: Connect;
}

export interface Joined extends Enrolled {
  /** As stored in `identity/server.json`. */
  readonly server: string;
  readonly pins: readonly string[];
}

/**
 * Enrols this node. The server must match the join string's fingerprint before any node data is
 * sent. The secret only signs and is never transmitted. A repeat is idempotent and consumes no use.
 * @throws {AppError} with the server's reason; UNREACHABLE without a response
 */
export async function joinServer(options: JoinOptions): Promise<Joined> {
  const { host, port } = options.join;
  const authority = `${host.includes(':') ? `[${host}]` : host}:${port}`;
  const encrypted = `wss://${authority}`;
  try {
    return await joinAt(encrypted, options);
  } catch (error) {
    if (!isLoopback(host) || !isPlainText(error)) throw error;
    return joinAt(`ws://${authority}`, options);
  }
}

async function joinAt(server: string, options: JoinOptions): Promise<Joined> {
  const { clock, connect = connectServer } = options;
  const link = connect(agentSocketUrl(server), clock);
  try {
    return { ...(await ask(link, options)), server };
  } catch (error) {
    throw notReached(server, asAppError(error));
  } finally {
    link.close(new AppError('UNREACHABLE', 'The node has joined.'));
  }
}

/**
 * Adds the server's name, which errors such as `connect ECONNREFUSED 192.0.2.7:7788` or a bare code
 * lack.
 */
function notReached(server: string, error: AppError): AppError {
  if (error.code !== 'UNREACHABLE') return error;
  return new AppError('UNREACHABLE', `Cannot reach the server ${server}: ${error.message}`, {
    cause: error,
  });
}

async function ask(
  link: ServerLink,
  { join, identity, facts, agentVersion, clock }: JoinOptions,
): Promise<Omit<Joined, 'server'>> {
  const { protocol, nonces, pins } = await authenticateServer(link, [join.fingerprint], clock);
  const { publicKey } = identity;
  const claim = { tokenId: join.tokenId, publicKey, factsJson: JSON.stringify(facts) };
  const transcript = enrolmentTranscript(nonces, claim);
  const enrolled = await link.enrol({
    ...claim,
    protocol,
    agentVersion,
    tokenSignature: signerOfSeed(join.seed).sign(transcript),
    signature: identity.sign(transcript),
  });
  return { ...enrolled, pins };
}

/** A loopback-only server does not use TLS, but must still authenticate. */
function isPlainText(error: unknown): boolean {
  return (
    AppError.is(error) && /wrong version number|packet length too long|EPROTO/i.test(error.message)
  );
}

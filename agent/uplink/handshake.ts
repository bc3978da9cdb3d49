import { isContainerAgent } from '@/agent/platform/container';
import type { Clock } from '@/common/base/clock';
import { COMMIT } from '@/common/base/commit';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { IN_CONTAINER } from '@/common/fleet/container-agent';
import { CAPABILITIES, CAPABILITIES_PROTOCOL } from '@/common/protocol/capabilities';
import {
  agentKeyTranscript,
  agentTranscript,
  type ReceivedRange,
  type SessionOpened,
} from '@/common/protocol/session';
import type { SessionNonces } from '@/common/protocol/transcript';
import { authenticateServer } from './authenticate-server';
import type { Credentials } from './credentials';
import type { ServerLink } from './server-link';

/** The agent's self-description. */
export interface Hello {
  readonly agentVersion: string;
  readonly hostname: string;
  /** The configured name; absent if the host name is used. */
  readonly name?: string;
  readonly bootId: string;
  readonly machineId: string;
}

/** Picks only the `Hello` fields. */
export function helloOf({ agentVersion, hostname, name, bootId, machineId }: Hello): Hello {
  const own = { agentVersion, hostname, bootId, machineId };
  return name === undefined ? own : { ...own, name };
}

export interface Opened {
  /** The negotiated protocol version. */
  readonly protocol: number;
  readonly admission: SessionOpened['admission'];
  readonly received: readonly ReceivedRange[];
  /** The local wall clock minus the server's, at the midpoint of the round trip. */
  readonly clockSkewMs: number;
}

export interface HandshakeOptions {
  readonly credentials: Credentials;
  readonly hello: Hello & {
    readonly epoch: string;
    /** The node that relays this connection; empty for a direct one. */
    readonly through: string;
  };
  readonly clock: Clock;
  readonly log: Log;
}

/** The first protocol version with a relay field. */
const THROUGH_SINCE = 3;

/**
 * Authenticates the server, then this node, and learns which reports the server has.
 * @throws {AppError} with the server's message on rejection; UNREACHABLE after a key change, so
 *   that the next connection uses the new key
 */
export async function performHandshake(
  link: ServerLink,
  options: HandshakeOptions,
): Promise<Opened> {
  const { credentials, hello, clock } = options;
  const server = await authenticateServer(link, credentials.pins, clock);
  credentials.keepPins(server.pins);
  const { identity, ticket } = credentials;
  const { clockSkewMs, protocol, nonces } = server;
  const { through, ...own } = hello;
  const claim = {
    ...own,
    ...(through === '' || protocol < THROUGH_SINCE ? {} : { through }),
    ...(protocol >= CAPABILITIES_PROTOCOL && {
      commit: COMMIT,
      capabilities: [...Object.keys(CAPABILITIES), ...(isContainerAgent ? [IN_CONTAINER] : [])],
    }),
    publicKey: identity.publicKey,
    ticket,
  };
  const signature = identity.sign(agentTranscript(nonces, claim));
  const opened = await link
    .open({ ...claim, protocol, clockSkewMs, signature })
    .catch((error: unknown) => turnToFormerKey(error, options));
  credentials.isKnown();
  if (opened.admission === 'active') {
    await keepTicket(link, opened.ticket, options);
    await changeKey(link, { nonces, isAsked: opened.isKeyAsked }, options);
  }
  const { admission, received } = opened;
  return { protocol, admission, received, clockSkewMs };
}

/** @throws UNREACHABLE if there is another key to try, otherwise the server's error */
function turnToFormerKey(error: unknown, { credentials, log }: HandshakeOptions): never {
  const isUnknown = AppError.is(error) && error.code === 'UNAUTHENTICATED';
  if (!isUnknown || !credentials.turnToFormerKey()) throw error;
  log.warn('key unknown to the server, trying the previous key', { reason: error.message });
  throw new AppError(
    'UNREACHABLE',
    'The server does not recognise the key; trying the previous key.',
  );
}

/**
 * The server activates a ticket on confirmation, so it is confirmed only once it is on disk. If the
 * write fails, the previous ticket stays valid.
 */
async function keepTicket(
  link: ServerLink,
  ticket: SessionOpened['ticket'],
  { credentials, log }: HandshakeOptions,
): Promise<void> {
  try {
    credentials.keepTicket(ticket);
  } catch (error) {
    log.warn('failed to save ticket, keeping the previous one', { reason: messageOf(error) });
    return;
  }
  await link.confirm({ ticket });
}

/** Rotates the key on request, or completes an interrupted rotation. */
async function changeKey(
  link: ServerLink,
  { nonces, isAsked }: { readonly nonces: SessionNonces; readonly isAsked: boolean },
  { credentials, log }: HandshakeOptions,
): Promise<void> {
  const next = isAsked ? credentials.makeNextKey() : credentials.nextKey();
  if (next === undefined) return;
  const { identity } = credentials;
  const transcript = agentKeyTranscript(nonces, identity.publicKey, next.publicKey);
  try {
    await link.changeKey({
      publicKey: next.publicKey,
      oldSignature: identity.sign(transcript),
      newSignature: next.sign(transcript),
    });
  } catch (error) {
    if (!AppError.is(error) || error.code !== 'INVALID') throw error;
    log.warn('key rotation failed', { reason: error.message });
    credentials.dropNextKey();
    return;
  }
  credentials.adoptNextKey();
  log.info('key rotated', { node: identity.nodeId });
  throw new AppError('UNREACHABLE', 'The key was rotated; reconnecting with the new one.');
}

import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { EnrolmentChange } from '@/common/fleet/enrolment';
import type { NewKeyProof, SessionProof } from '@/common/protocol/session';
import type { Bus } from '@/server/platform/live/bus';
import { findPublicKey, storeNextKey } from './agent-key-store';
import type { LiveSessions } from './live-sessions';
import {
  confirmTicket,
  type OpenResult,
  openSession,
  type SessionStoreDeps,
} from './session-store';

export interface SessionOpenerDeps extends SessionStoreDeps {
  readonly bus: Bus;
  readonly log: Log;
  readonly live: LiveSessions;
}

export interface SessionPlace {
  readonly sessionId: string;
  readonly address: string;
  readonly startedMs: number;
  close(reason: string): void;
}

type OpenedSession = Extract<OpenResult, { readonly kind: 'opened' }>;

const REPLACED = 'replaced by a newer connection from this node';
const CONTESTED = 'another host claims this identity';

/** Opens sessions and notifies pages and the node's other sessions. */
export function createSessionOpener(deps: SessionOpenerDeps) {
  const { bus, log, live } = deps;

  return {
    /** @throws {AppError} as `AgentConnection.open` does */
    async open(proof: SessionProof, place: SessionPlace): Promise<OpenedSession> {
      const moment = live.moment();
      const result = await openSession(deps, { proof, ...place });
      for (const entry of result.timeline) bus.publish({ kind: 'timeline', entry });
      if (result.kind === 'refused') {
        if (result.isFound) publishQuarantine(result.nodeId, proof.hostname);
        if (result.isContested)
          bus.publish({
            kind: 'agent-session',
            nodeId: result.nodeId,
            holder: '',
            reason: CONTESTED,
          });
        throw result.error;
      }
      const { nodeId, admission, ticket } = result.opened;
      const { sessionId } = place;
      live.add({ nodeId, sessionId, admission, ticket, close: place.close }, moment);
      bus.publish({ kind: 'agent-session', nodeId, holder: sessionId, reason: REPLACED });
      bus.publish({ kind: 'node', nodeId });
      if (result.timeline.some(({ kind }) => kind === 'node-key-rotated')) {
        publishEnrolment('key-changed', nodeId, proof.hostname);
      }
      log.info('session opened', { nodeId, admission, agentVersion: proof.agentVersion });
      return result;
    },

    /** @throws {AppError} BUSY when another connection of the node was opened since */
    async confirm(nodeId: string, ticket: Uint8Array): Promise<void> {
      if (await confirmTicket(deps, nodeId, ticket)) return;
      throw new AppError('BUSY', 'Replaced by a newer connection from this node.');
    },

    /**
     * The node's current public key.
     * @throws {AppError} NOT_FOUND
     */
    async publicKeyOf(nodeId: string): Promise<Uint8Array> {
      const key = await findPublicKey(deps, nodeId);
      if (key === undefined) throw new AppError('NOT_FOUND', 'This node was removed.');
      return key;
    },

    /** @throws {AppError} INVALID if the key belongs to another node */
    async changeKey(nodeId: string, { publicKey }: NewKeyProof): Promise<void> {
      await storeNextKey(deps, nodeId, publicKey);
      log.info('key offered', { nodeId });
      bus.publish({ kind: 'node', nodeId });
    },
  };

  function publishEnrolment(what: EnrolmentChange, nodeId: string, name: string): void {
    bus.publish({ kind: 'enrolment', what, nodeId, name, tokenId: '' });
  }

  function publishQuarantine(nodeId: string, name: string): void {
    log.error('duplicate identity, node quarantined', { nodeId });
    const reason = 'duplicate node identity';
    bus.publish({ kind: 'agent-session', nodeId, holder: '', reason });
    bus.publish({ kind: 'node', nodeId });
    publishEnrolment('quarantined', nodeId, name);
  }
}

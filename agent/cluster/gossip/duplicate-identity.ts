import type { MetadataBroadcast } from './broadcast';
import type { GossipDeps } from './gossip-deps';
import type { History } from './history';
import type { LocalMember } from './local-member';
import { ANOTHER_MEMBER, type StreamResponse } from './message';
import type { PacketSender } from './packet-sender';
import type { StreamFailure } from './stream-failure';

/** Runs with the same boot epoch pick a new one within this range. */
const SPREAD_MS = 1_000;
const RENEWALS_MAX = 16;
/** A rival that also reclaims the ID does so within this time. */
const CONTEST_MS = 600_000;

interface DuplicateIdentityParts {
  readonly own: LocalMember;
  readonly mail: PacketSender;
  readonly history: History;
  /** Another run has taken over this ID, so this one stops sending. */
  readonly onSilenced: () => void;
}

/**
 * Handles broadcasts in this member's name that this run did not send. They come from an earlier
 * run or a running clone. A run at its former address wins, and otherwise the later one.
 */
export class DuplicateIdentity {
  readonly #deps: GossipDeps;
  readonly #parts: DuplicateIdentityParts;
  #isAsking = false;
  #renewals = 0;
  #reclaimedMs = Number.NEGATIVE_INFINITY;

  constructor(deps: GossipDeps, parts: DuplicateIdentityParts) {
    this.#deps = deps;
    this.#parts = parts;
  }

  /** Handles metadata signed with this member's key that is not older than its own. */
  receive(broadcast: MetadataBroadcast): void {
    const { own } = this.#parts;
    const { bootEpochMs, incarnation } = broadcast.metadata;
    if (broadcast.lineage.successions.length > own.broadcast.lineage.successions.length) {
      this.#silence('and has rotated it: this agent has an outdated copy of its files');
    } else if (bootEpochMs < own.metadata.bootEpochMs) {
      own.raise(incarnation + 1);
    } else if (bootEpochMs === own.metadata.bootEpochMs) {
      this.#renew(broadcast);
    } else this.#ask(broadcast);
  }

  /**
   * Checks whether a later run is still alive, or merely started while this host's clock was ahead.
   */
  #ask(broadcast: MetadataBroadcast): void {
    const { config } = this.#deps;
    const { mail, own } = this.#parts;
    const [address = ''] = broadcast.metadata.addresses;
    if (own.metadata.addresses.includes(address)) {
      this.#renew(broadcast);
      return;
    }
    if (this.#isAsking) return;
    this.#isAsking = true;
    const request = { kind: 'ping', target: own.metadata.id } as const;
    mail.ask(address, request, config.probeTimeoutMsMax, (answer) => {
      this.#isAsking = false;
      if (isDuplicate(answer) && !this.#reclaim()) {
        this.#silence(`at ${address}: one host appears to be a clone of the other`);
      } else this.#renew(broadcast);
    });
  }

  /** Once in a contest, so that it ends. */
  #reclaim(): boolean {
    const { clock, isAtFormerAddress, log } = this.#deps;
    if (!isAtFormerAddress || clock.nowMs() - this.#reclaimedMs < CONTEST_MS) return false;
    this.#reclaimedMs = clock.nowMs();
    log.warn('a clone uses this identity, reclaiming it');
    return true;
  }

  #renew({ metadata }: MetadataBroadcast): void {
    const { epoch, random } = this.#deps;
    const { own } = this.#parts;
    if (this.#renewals >= RENEWALS_MAX) {
      this.#silence('repeatedly: two agents appear to share one address and one key');
      return;
    }
    if (metadata.bootEpochMs < own.metadata.bootEpochMs) return;
    this.#renewals += 1;
    epoch.renew(metadata.bootEpochMs + Math.floor(random.next() * SPREAD_MS));
    own.raise(Math.max(metadata.incarnation, own.metadata.incarnation) + 1);
  }

  #silence(how: string): void {
    const { log } = this.#deps;
    const { history, onSilenced, own } = this.#parts;
    history.add(own.metadata, 'twice', `another agent runs with the same key ${how}`);
    log.error('duplicate identity detected, gossip stopped', {
      member: own.metadata.id,
      how,
      hint: 'give one agent a new key: stop it, remove its data folder and enrol it again',
    });
    onSilenced();
  }
}

/** With encryption, a later run declines all frames of an earlier one. */
function isDuplicate(answer: StreamResponse | StreamFailure): boolean {
  if (typeof answer !== 'object') return false;
  return answer.kind !== 'declined' || answer.reason !== ANOTHER_MEMBER;
}

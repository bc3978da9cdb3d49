import type {
  Broadcast,
  KeyLineage,
  Packet,
  StreamRequest,
  StreamResponse,
} from '@/agent/cluster/gossip/message';
import { CHECK_STATES } from '@/common/base/check-state';
import type { Random } from '@/common/base/random';
import {
  MEMBER_STATES,
  type MemberMetadata,
  NOTIFIER_STATES,
  PROBE_FAILURES,
} from '@/common/fleet/member';

/** Random well-formed messages of every kind and size, with fake signatures. */
export class GossipSamples {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** From 0 to `end`, exclusive. */
  below(end: number): number {
    return Math.floor(this.#random.next() * end);
  }

  bytes(count: number): Uint8Array {
    return Uint8Array.from({ length: count }, () => this.below(256));
  }

  id(): string {
    const letters = 'abcdefghijklmnopqrstuvwxyz234567';
    return Array.from({ length: 26 }, () => letters[this.below(32)]).join('');
  }

  card(): MemberMetadata {
    return {
      id: this.id(),
      incarnation: this.#count(),
      bootEpochMs: 1_700_000_000_000 + this.below(1e9),
      name: this.#word(1, 40),
      hostname: this.#word(1, 60),
      addresses: this.#some(1, 4, () => `192.0.2.${this.below(256)}:6768`),
      zone: this.#zone(),
      groups: this.#some(0, 30, () => this.#word(1, 20)),
      groupsLeftOut: this.below(3),
      isRelay: this.below(2) === 0,
      canRelay: this.below(2) === 0,
      reachesServer: this.below(2) === 0,
      teller: this.#oneOf(NOTIFIER_STATES),
      roles: this.#some(0, 5, () => this.#word(1, 30)),
      checks: Object.fromEntries(
        CHECK_STATES.map((state) => [state, this.below(1_000)]),
      ) as MemberMetadata['checks'],
      agentVersion: '1.2.3',
      protocol: [1, 1 + this.below(255)],
    };
  }

  news(): Broadcast {
    const signature = this.bytes(64);
    switch (this.below(4)) {
      case 0:
        return { kind: 'alive', metadata: this.card(), lineage: this.#lineage(), signature };
      case 1: {
        const by = this.below(2) === 0 ? 'itself' : 'master';
        return { kind: 'left', id: this.id(), incarnation: this.#count(), by, signature };
      }
      case 2:
        return { kind: 'accused', report: this.#accusation(), signature };
      default:
        return { kind: 'event', event: this.#event(), lineage: this.#lineage(), signature };
    }
  }

  packet(): Packet {
    const sequence = this.below(2 ** 32);
    const broadcasts = this.#some(0, 4, () => this.news());
    switch (this.below(5)) {
      case 0:
        return { kind: 'ping', sequence, target: this.id(), broadcasts };
      case 1:
        return {
          kind: 'ping-req',
          sequence,
          target: this.id(),
          address: '[2001:db8::7]:6768',
          broadcasts,
        };
      case 2:
        return { kind: 'ack', sequence, broadcasts };
      case 3:
        return { kind: 'nack', sequence, broadcasts };
      default:
        return { kind: 'broadcasts', broadcasts };
    }
  }

  request(): StreamRequest {
    switch (this.below(3)) {
      case 0:
        return { kind: 'ping', target: this.id() };
      case 1:
        return {
          kind: 'compare',
          zone: this.#zone(),
          isJoining: this.below(2) === 0,
          buckets: this.#some(32, 32, () => this.#hash()),
          events: this.#some(0, 20, () => Buffer.from(this.bytes(16)).toString('hex')),
        };
      default:
        return { kind: 'exchange', zone: this.#zone(), ...this.#difference() };
    }
  }

  answer(): StreamResponse {
    switch (this.below(4)) {
      case 0:
        return { kind: 'pong' };
      case 1:
        return { kind: 'compared', ...this.#difference() };
      case 2:
        return { kind: 'exchanged', broadcasts: this.#some(0, 10, () => this.news()) };
      default:
        return {
          kind: 'declined',
          reason: this.#word(0, 200),
          ...(this.below(2) === 0 ? {} : { proof: this.news() }),
        };
    }
  }

  #zone(): string {
    return `zone-${this.below(100)}`;
  }

  #difference() {
    return {
      buckets: this.#some(0, 32, () => this.below(32)),
      statuses: this.#some(0, 50, () => ({
        id: this.id(),
        incarnation: this.#count(),
        state: this.#oneOf(MEMBER_STATES),
      })),
      broadcasts: this.#some(0, 6, () => this.news()),
    };
  }

  #lineage(): KeyLineage {
    const succession = () => ({ publicKey: this.bytes(32), endorsement: this.bytes(64) });
    return { firstKey: this.bytes(32), successions: this.#some(0, 2, succession) };
  }

  #accusation() {
    return {
      subject: this.id(),
      incarnation: this.#count(),
      accuser: this.id(),
      atMs: 1_700_000_000_000 + this.below(1e9),
      failure: this.#oneOf(PROBE_FAILURES),
      helpers: this.#some(0, 8, () => this.id()),
    };
  }

  #event() {
    return {
      id: Buffer.from(this.bytes(16)).toString('hex'),
      type: `deploy:${this.below(100)}`,
      payload: this.#word(0, 300),
      from: this.id(),
      atMs: 1_700_000_000_000 + this.below(1e9),
    };
  }

  /** Covers both small and maximum values. */
  #count(): number {
    return Math.floor(this.#random.next() ** 8 * Number.MAX_SAFE_INTEGER);
  }

  #hash(): bigint {
    return Buffer.from(this.bytes(8)).readBigUInt64BE();
  }

  #word(lengthMin: number, lengthMax: number): string {
    const letters = 'abcxyz -_.é漢🦊'.match(/./gu) ?? [];
    const length = lengthMin + this.below(lengthMax - lengthMin + 1);
    return Array.from({ length }, () => this.#oneOf(letters)).join('');
  }

  #some<Item>(countMin: number, countMax: number, make: () => Item): Item[] {
    return Array.from({ length: countMin + this.below(countMax - countMin + 1) }, make);
  }

  #oneOf<Item>(items: readonly Item[]): Item {
    const item = items[this.below(items.length)];
    if (item === undefined) throw new Error('none to choose from');
    return item;
  }
}

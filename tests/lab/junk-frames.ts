import { deflateRawSync } from 'node:zlib';
import { encodePacket } from '@/agent/cluster/gossip/codec/packet-codec';
import { decodeRequest, encodeRequest } from '@/agent/cluster/gossip/codec/stream-codec';
import { HEAD_BYTES } from '@/agent/cluster/transport/frame';
import type { KeyCipher } from '@/agent/cluster/transport/key-cipher';
import { recordBytes } from '@/agent/cluster/transport/record-reader';
import { encodeBody } from '@/agent/cluster/transport/stream-body';
import type { Random } from '@/common/base/random';
import { GossipSamples } from '../support/gossip-samples';
import { mutated } from '../support/mutate';
import { sealed, sealingOf, ZONE, zoneRing } from './support/zone-sealing';

/** Share of junk encrypted with the valid key, as by a compromised member. */
const INSIDER_SHARE = 0.1;
/** Each is inflated to 8 MiB, which takes as long as fifty other streams. */
const BOMB_SHARE = 0.002;
const OTHER_KEY_BYTE = 120;
const KINDS = 200;

/** Attack traffic: noise, corrupt and foreign frames, and invalid content under the valid key. */
export class JunkFrames {
  readonly #random: Random;
  readonly #samples: GossipSamples;
  readonly #insider: KeyCipher;
  readonly #stranger: KeyCipher;
  readonly #recorded: Uint8Array[];
  readonly #asked: Uint8Array[];
  readonly #requests: Uint8Array[];

  constructor(random: Random) {
    this.#random = random;
    this.#samples = new GossipSamples(random);
    const some = this.#samples;
    this.#insider = sealingOf(some.bytes(8));
    this.#stranger = sealingOf(some.bytes(8), zoneRing(OTHER_KEY_BYTE));
    // Avoid Buffers: their slices share memory, so `mutated` would modify them in place.
    const many = (make: () => Uint8Array) =>
      Array.from({ length: KINDS }, () => new Uint8Array(make()));
    this.#requests = many(() => encodeRequest(some.request()));
    // Encrypted with the valid key and never sent. Changing any bit makes them forgeries.
    this.#recorded = many(() => this.#genuine(sealingOf(some.bytes(8))));
    this.#asked = many(() => frameOf(sealingOf(some.bytes(8)), this.#goodBody()));
  }

  datagram(): Uint8Array {
    if (this.#random.next() < INSIDER_SHARE) return this.#nonsense();
    switch (this.#samples.below(5)) {
      case 0:
        return this.#samples.bytes(this.#samples.below(1_500));
      case 1:
        return this.#genuine(this.#stranger);
      case 2:
        return this.#ofKnownRun();
      default:
        return this.#damaged(this.#recorded);
    }
  }

  /** A complete or truncated stream. */
  stream(): Uint8Array {
    const chance = this.#random.next();
    if (chance < BOMB_SHARE) return recordBytes(frameOf(this.#insider, bomb));
    if (chance < INSIDER_SHARE) return recordBytes(frameOf(this.#insider, this.#damagedBody()));
    switch (this.#samples.below(6)) {
      case 0:
        return Uint8Array.from([0xff, 0xff, 0xff, 0xff, ...this.#samples.bytes(64)]);
      case 1:
        return this.#samples.bytes(1 + this.#samples.below(200));
      case 2:
        return recordBytes(frameOf(this.#stranger, this.#goodBody()));
      case 3: {
        const record = recordBytes(this.#oneOf(this.#asked));
        return record.subarray(0, this.#samples.below(record.length));
      }
      default:
        return recordBytes(this.#damaged(this.#asked));
    }
  }

  #goodBody(): Uint8Array {
    return Buffer.concat([Buffer.of(0), this.#oneOf(this.#requests)]);
  }

  #damagedBody(): Uint8Array {
    const bytes = this.#oneOf(this.#requests);
    const harmed = Buffer.concat([mutated(bytes, bytes, this.#random), Buffer.of(0xff)]);
    // A mutation may produce another valid request, which a key holder would get a response to.
    if (decodeRequest(harmed) !== undefined) return this.#damagedBody();
    return encodeBody({ purpose: 'question', bytes: harmed });
  }

  #damaged(frames: readonly Uint8Array[]): Uint8Array {
    const one = this.#oneOf(frames);
    const other = this.#oneOf(frames);
    const harmed = mutated(one, other, this.#random);
    const isWhole = [one, other].some((frame) => Buffer.compare(frame, harmed) === 0);
    return isWhole ? this.#damaged(frames) : harmed;
  }

  #oneOf(all: readonly Uint8Array[]): Uint8Array {
    return all[this.#samples.below(all.length)] ?? bomb;
  }

  /** An eavesdropper's forgery: the header of a known run with a future counter. */
  #ofKnownRun(): Uint8Array {
    return this.#genuine(this.#insider).fill(1, HEAD_BYTES - 5, HEAD_BYTES - 4);
  }

  /** Counts in the millions, unknown kinds and trailing bytes. */
  #nonsense(): Uint8Array {
    const packet = encodePacket(this.#samples.packet()).subarray(0, 1_300);
    const starts = [[0], [9], [5, 1, 0xff, 0xff, 0xff, 0xff, 0x0f], [3, 0, 0, 0, 0, 9]];
    const start = starts[this.#samples.below(starts.length)] ?? [];
    return sealed(this.#insider.sealDatagram(Buffer.concat([Buffer.from(start), packet]), ZONE));
  }

  #genuine(sealing: KeyCipher): Buffer {
    const ack = { kind: 'ack', sequence: 1, broadcasts: [this.#samples.news()] } as const;
    return sealed(sealing.sealDatagram(encodePacket(ack).subarray(0, 1_300), ZONE));
  }
}

function frameOf(sealing: KeyCipher, body: Uint8Array): Buffer {
  return sealed(sealing.encryptRequest(body, ZONE)).frame;
}

/** A body of 64 MiB in 65 kB. */
const bomb = Buffer.concat([Buffer.of(0x80), deflateRawSync(Buffer.alloc(64 * 1024 * 1024))]);

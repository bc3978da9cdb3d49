import { decodePacket, encodePacket } from '@/agent/cluster/gossip/codec/packet-codec';
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
} from '@/agent/cluster/gossip/codec/stream-codec';
import {
  decodeDiscovery,
  encodeDiscovery,
  NONCE_BYTES,
} from '@/agent/cluster/transport/discovery-message';
import type { FrameHead, Purpose } from '@/agent/cluster/transport/frame';
import type { Decrypted, FrameCipher } from '@/agent/cluster/transport/frame-cipher';
import { nullCipher } from '@/agent/cluster/transport/null-cipher';
import { RecordReader, recordBytes } from '@/agent/cluster/transport/record-reader';
import { ReplayGuard } from '@/agent/cluster/transport/replay-guard';
import { RequestReader } from '@/agent/cluster/transport/request-reader';
import { decodeBody, encodeBody } from '@/agent/cluster/transport/stream-body';
import { STREAM_LIMITS } from '@/agent/cluster/transport/stream-limits';
import type { GossipSamples } from '../support/gossip-samples';
import { sealed, sealingOf, ZONE, zoneRing } from './support/zone-sealing';

/** A decoder, and well-formed inputs of its own kind. */
export interface FuzzTarget {
  readonly name: string;
  readonly corpus: readonly Uint8Array[];
  /** @returns `READ` or the rejection reason; throws if it accepts a forged frame */
  readonly decode: (bytes: Buffer) => string;
}

export const READ = 'read';
const CORPUS_SIZE = 300;
const SENDER_SEAL = Buffer.alloc(8, 1);
const RECEIVER_SEAL = Buffer.alloc(8, 2);
/** Offset in a record, after the length. */
const KEY_AT = 4 + 3;
const SENDER_AT = 4 + 7;

/** Every decoder reachable from the gossip ports, outermost first. */
export function fuzzTargets(some: GossipSamples): FuzzTarget[] {
  return [
    datagrams(some),
    records(some),
    plain('decodeBody', decodeBody, () => bodyOf(some)),
    plain('decodePacket', decodePacket, () => encodePacket(some.packet())),
    plain('decodeRequest', decodeRequest, () => encodeRequest(some.request())),
    plain('decodeAnswer', decodeResponse, () => encodeResponse(some.answer())),
    plain('decodeDiscovery', decodeDiscovery, () => discoveryOf(some)),
  ];
}

function plain(name: string, read: (bytes: Buffer) => unknown, make: () => Uint8Array): FuzzTarget {
  const decode = (bytes: Buffer) => (read(bytes) === undefined ? 'malformed' : READ);
  return { name, corpus: Array.from({ length: CORPUS_SIZE }, make), decode };
}

/** Encrypted datagrams, and plaintext ones as used between members on one host. */
function datagrams(some: GossipSamples): FuzzTarget {
  const { sender, receiver, guard } = twoEnds();
  const corpus = Array.from({ length: CORPUS_SIZE }, (_, place) => {
    const sealing = place % 4 === 0 ? nullCipher : sender;
    return sealed(sealing.sealDatagram(encodePacket(some.packet()), ZONE));
  });
  guard.hear(corpus, (frame) => receiver.openDatagram(frame));
  const vouch = voucherOf(corpus);
  const decode = (bytes: Buffer) => {
    const opened = receiver.openDatagram(bytes);
    if (typeof opened !== 'string') return vouch(bytes);
    return typeof nullCipher.openDatagram(bytes) === 'string' ? opened : READ;
  };
  return { name: 'UDP frames', corpus, decode };
}

/**
 * Decodes requests as the listener does, with and without a key, and responses as the caller does.
 */
function records(some: GossipSamples): FuzzTarget {
  const { sender, receiver, guard } = twoEnds();
  const asked = sealed(sender.encryptRequest(bodyOf(some), ZONE));
  const heard = receiver.decryptRequest(asked.frame);
  if (typeof heard === 'string') throw new Error(`a good question was dropped as ${heard}`);
  const frames = Array.from({ length: CORPUS_SIZE }, (_, place) => {
    if (place % 4 === 1) return sealed(heard.answer(bodyOf(some)));
    return sealed((place % 4 === 0 ? nullCipher : sender).encryptRequest(bodyOf(some), ZONE)).frame;
  });
  guard.hear(frames, (frame) => receiver.decryptRequest(frame));
  const vouch = voucherOf(frames);
  const decode = (bytes: Buffer) => {
    const pieces = piecesOf(bytes, some);
    // Usually routed to the intended reader, by the first byte of its key and sender.
    const isAstray = some.below(8) === 0;
    if ((bytes[KEY_AT] === 0) !== isAstray) return readQuestion(nullCipher, pieces);
    const isAnswer = bytes[SENDER_AT] === RECEIVER_SEAL[0] && some.below(8) > 0;
    const outcome = isAnswer ? readAnswer(asked.open, pieces) : readQuestion(receiver, pieces);
    return outcome === READ ? vouch(bytes.subarray(4, 4 + bytes.readUInt32BE())) : outcome;
  };
  return { name: 'TCP records', corpus: frames.map(recordBytes), decode };
}

/** Splits anywhere, including inside the length and at the declared end of the record. */
function piecesOf(bytes: Buffer, some: GossipSamples): Buffer[] {
  const first = some.below(some.below(2) === 0 ? 60 : bytes.length);
  const second = Math.max(first, bytes.length < 4 ? 0 : 4 + bytes.readUInt32BE());
  const pieces = [bytes.subarray(0, first), bytes.subarray(first, second), bytes.subarray(second)];
  return pieces.filter(({ length }) => length > 0);
}

function readQuestion(sealing: FrameCipher, pieces: readonly Buffer[]): string {
  const reader = new RequestReader(sealing, STREAM_LIMITS.questionBytes);
  let outcome = 'unfinished';
  for (const piece of pieces) {
    const read = reader.push(piece);
    if (read === undefined) continue;
    if (typeof read === 'string') return read;
    if ('body' in read) return READ;
    outcome = 'challenged';
  }
  return outcome;
}

function readAnswer(
  open: (frame: Buffer) => Decrypted | string,
  pieces: readonly Buffer[],
): string {
  const reader = new RecordReader(STREAM_LIMITS.answerBytes);
  for (const piece of pieces) {
    reader.push(piece);
    if (reader.isTooLarge) return 'too-large';
    const done = reader.done();
    if (done === undefined) continue;
    const opened = open(done.record);
    return typeof opened === 'string' ? opened : READ;
  }
  return 'unfinished';
}

/** Mutations can cancel out, leaving some frames intact. No other frame may decrypt. */
function voucherOf(frames: readonly Buffer[]): (frame: Buffer) => string {
  const genuine = new Set(frames.map((frame) => frame.toString('latin1')));
  return (frame) => {
    if (!genuine.has(frame.toString('latin1'))) throw new Error('a forgery was opened');
    return READ;
  };
}

function twoEnds() {
  const guard = new SettledGuard(undefined);
  const receiver = sealingOf(RECEIVER_SEAL, zoneRing(), guard);
  return { sender: sealingOf(SENDER_SEAL), receiver, guard };
}

/** Frozen once fuzzing starts, or all inputs would soon be dropped as replays before decryption. */
class SettledGuard extends ReplayGuard {
  #isSettled = false;

  /** Marks the first fifth of the frames as already received. */
  hear(frames: readonly Buffer[], open: (frame: Buffer) => unknown): void {
    for (const frame of frames.slice(0, frames.length / 5)) open(frame);
    this.#isSettled = true;
  }

  override record(purpose: Purpose, head: FrameHead): void {
    if (!this.#isSettled) super.record(purpose, head);
  }
}

/** The larger ones are deflated. */
function bodyOf(some: GossipSamples): Buffer {
  const purpose = (['question', 'tunnel', 'letter'] as const)[some.below(3)] ?? 'question';
  return encodeBody({ purpose, bytes: encodeRequest(some.request()) });
}

function discoveryOf(some: GossipSamples): Uint8Array {
  const nonce = some.bytes(NONCE_BYTES);
  if (some.below(4) === 0) return encodeDiscovery({ kind: 'detect', nonce });
  const { name, zone, isRelay } = some.card();
  return encodeDiscovery({ kind: 'detected', nonce, name, zone, isRelay });
}

import type { Broadcast, Packet } from '../message';
import { broadcastBytes, readBroadcast } from './broadcast-codec';
import { ByteReader, Malformed } from './byte-reader';
import { ByteWriter } from './byte-writer';

const KINDS = ['ping', 'ping-req', 'ack', 'nack', 'broadcasts'] as const;
const ADDRESS_LENGTH_MAX = 64;

/**
 * The maximum size without broadcasts: kind, sequence, target, and the address for an indirect
 * probe.
 */
export const PACKET_HEAD_BYTES_MAX = 1 + 4 + 17 + 1 + ADDRESS_LENGTH_MAX;

/** A packet's plaintext: the message, followed by broadcasts. */
export function encodePacket(packet: Packet): Uint8Array<ArrayBuffer> {
  const out = new ByteWriter();
  out.word(KINDS, packet.kind);
  if (packet.kind !== 'broadcasts') out.uint32(packet.sequence);
  if (packet.kind === 'ping' || packet.kind === 'ping-req') out.id(packet.target);
  if (packet.kind === 'ping-req') out.text(packet.address);
  for (const broadcast of packet.broadcasts) out.raw(broadcastBytes(broadcast));
  return out.done();
}

/** @returns `undefined` unless all bytes form a valid packet */
export function decodePacket(bytes: Uint8Array): Packet | undefined {
  return unlessMalformed(() => readPacket(new ByteReader(bytes)));
}

/** Reads only the first byte, without decoding broadcasts. */
export function isAck(bytes: Uint8Array): boolean {
  return unlessMalformed(() => new ByteReader(bytes).word(KINDS)) === 'ack';
}

function readPacket(from: ByteReader): Packet {
  const kind = from.word(KINDS);
  switch (kind) {
    case 'ping':
      return { kind, sequence: from.uint32(), target: from.id(), broadcasts: readBroadcasts(from) };
    case 'ping-req':
      return {
        kind,
        sequence: from.uint32(),
        target: from.id(),
        address: from.text(ADDRESS_LENGTH_MAX),
        broadcasts: readBroadcasts(from),
      };
    case 'ack':
    case 'nack':
      return { kind, sequence: from.uint32(), broadcasts: readBroadcasts(from) };
    case 'broadcasts':
      return { kind, broadcasts: readBroadcasts(from) };
  }
}

/**
 * Reads all remaining broadcasts.
 * @throws {Malformed}
 */
export function readBroadcasts(from: ByteReader): Broadcast[] {
  const all: Broadcast[] = [];
  while (from.left > 0) all.push(readBroadcast(from));
  return all;
}

/** The result of `read`, or `undefined` for malformed input. Any other exception is a bug. */
export function unlessMalformed<Read>(read: () => Read): Read | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof Malformed) return undefined;
    throw error;
  }
}

import { broadcastBytes } from '@/agent/cluster/gossip/codec/broadcast-codec';
import {
  decodePacket,
  encodePacket,
  PACKET_HEAD_BYTES_MAX,
} from '@/agent/cluster/gossip/codec/packet-codec';
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
} from '@/agent/cluster/gossip/codec/stream-codec';
import type {
  Broadcast,
  Packet,
  StreamRequest,
  StreamResponse,
} from '@/agent/cluster/gossip/message';
import { HEAD_BYTES, TAG_BYTES } from '@/agent/cluster/transport/frame';

const SEAL_BYTES = HEAD_BYTES + TAG_BYTES;

export const PACKET_BYTES_MAX = 1_400;
export const BROADCAST_BYTES_MAX = PACKET_BYTES_MAX - SEAL_BYTES - PACKET_HEAD_BYTES_MAX;

/** How messages are transferred between members. */
export interface Wire {
  packet(packet: Packet): Packet | undefined;
  request(request: StreamRequest): StreamRequest | undefined;
  answer(answer: StreamResponse): StreamResponse | undefined;
}

/** Passed by reference; receivers do not mutate messages. */
export const BY_REFERENCE: Wire = {
  packet: (packet) => packet,
  request: (request) => request,
  answer: (answer) => answer,
};

/** Encoded by one and decoded by the other, as between two machines. */
export const BY_BYTES: Wire = {
  packet: (packet) => decodePacket(encodePacket(packet)),
  request: (request) => decodeRequest(encodeRequest(request)),
  answer: (answer) => decodeResponse(encodeResponse(answer)),
};

export function sizeOf(broadcast: Broadcast): number {
  return broadcastBytes(broadcast).length;
}

/** Size of the whole datagram, including encryption overhead. */
export function packetBytes(packet: Packet): number {
  const head = { ping: 22, 'ping-req': 40, ack: 5, nack: 5, broadcasts: 1 }[packet.kind];
  return SEAL_BYTES + head + listBytes(packet.broadcasts);
}

/** Approximate: ignores stream compression. */
export function streamBytes(message: StreamRequest | StreamResponse): number {
  let bytes = SEAL_BYTES + 8;
  if ('statuses' in message) bytes += 24 * message.statuses.length;
  if ('buckets' in message) bytes += (message.kind === 'compare' ? 8 : 1) * message.buckets.length;
  return 'broadcasts' in message ? bytes + listBytes(message.broadcasts) : bytes;
}

function listBytes(broadcasts: readonly Broadcast[]): number {
  let bytes = 0;
  for (const piece of broadcasts) bytes += sizeOf(piece);
  return bytes;
}

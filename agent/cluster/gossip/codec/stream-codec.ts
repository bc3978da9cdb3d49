import { storable } from '@/common/base/text';
import { MEMBER_STATES, zoneName } from '@/common/fleet/member';
import type { Broadcast, MemberStatus, StreamRequest, StreamResponse } from '../message';
import { broadcastBytes } from './broadcast-codec';
import { ByteReader, Malformed } from './byte-reader';
import { ByteWriter } from './byte-writer';
import { readBroadcasts, unlessMalformed } from './packet-codec';

const REQUESTS = ['ping', 'compare', 'exchange'] as const;
const ANSWERS = ['pong', 'compared', 'exchanged', 'declined'] as const;

const BUCKETS = 32;
const EVENTS_MAX = 1_024;
/** Far above any real cluster size. Streams also have a byte limit. */
const STATUSES_MAX = 100_000;
const STATUS_BYTES_MIN = 17 + 1 + 1;
const REASON_LENGTH_MAX = 512;
const ZONE_LENGTH_MAX = 128;

/** The plaintext of a stream request. */
export function encodeRequest(request: StreamRequest): Uint8Array<ArrayBuffer> {
  const out = new ByteWriter();
  out.word(REQUESTS, request.kind);
  switch (request.kind) {
    case 'ping':
      out.id(request.target);
      break;
    case 'compare':
      out.text(request.zone);
      out.byte(request.isJoining ? 1 : 0);
      out.list(request.buckets, (hash) => out.uint64(hash));
      out.list(request.events, (id) => out.raw(Buffer.from(id, 'hex')));
      break;
    case 'exchange':
      out.text(request.zone);
      writeDifference(out, request);
      break;
  }
  return out.done();
}

/** @returns `undefined` unless all bytes form a valid request */
export function decodeRequest(bytes: Uint8Array): StreamRequest | undefined {
  return unlessMalformed(() => readRequest(new ByteReader(bytes)));
}

export function encodeResponse(answer: StreamResponse): Uint8Array<ArrayBuffer> {
  const out = new ByteWriter();
  out.word(ANSWERS, answer.kind);
  switch (answer.kind) {
    case 'pong':
      break;
    case 'compared':
      writeDifference(out, answer);
      break;
    case 'exchanged':
      for (const broadcast of answer.broadcasts) out.raw(broadcastBytes(broadcast));
      break;
    case 'declined':
      out.text(answer.reason.slice(0, REASON_LENGTH_MAX));
      if (answer.proof !== undefined) out.raw(broadcastBytes(answer.proof));
      break;
  }
  return out.done();
}

/** @returns `undefined` unless all bytes form a valid response */
export function decodeResponse(bytes: Uint8Array): StreamResponse | undefined {
  return unlessMalformed(() => readAnswer(new ByteReader(bytes)));
}

function readRequest(from: ByteReader): StreamRequest {
  const kind = from.word(REQUESTS);
  switch (kind) {
    case 'ping':
      return ended(from, { kind, target: from.id() });
    case 'compare':
      return ended(from, {
        kind,
        zone: readZone(from),
        isJoining: readBoolean(from),
        buckets: from.list(BUCKETS, 8, () => from.uint64()),
        events: from.list(EVENTS_MAX, 16, () => Buffer.from(from.raw(16)).toString('hex')),
      });
    case 'exchange':
      return { kind, zone: readZone(from), ...readDifference(from) };
  }
}

function readAnswer(from: ByteReader): StreamResponse {
  const kind = from.word(ANSWERS);
  switch (kind) {
    case 'pong':
      return ended(from, { kind });
    case 'compared':
      return { kind, ...readDifference(from) };
    case 'exchanged':
      return { kind, broadcasts: readBroadcasts(from) };
    case 'declined':
      return { kind, reason: storable(from.text(REASON_LENGTH_MAX)), ...readProof(from) };
  }
}

function readProof(from: ByteReader): { proof?: Broadcast } {
  const [proof, ...others] = readBroadcasts(from);
  if (others.length > 0) throw new Malformed('more than one proof');
  return proof === undefined ? {} : { proof };
}

function readZone(from: ByteReader): string {
  const zone = zoneName.safeParse(from.text(ZONE_LENGTH_MAX));
  if (!zone.success) throw new Malformed('invalid zone name');
  return zone.data;
}

type Difference = Omit<Extract<StreamRequest, { kind: 'exchange' }>, 'kind' | 'zone'>;

function writeDifference(out: ByteWriter, { buckets, statuses, broadcasts }: Difference): void {
  out.list(buckets, (bucket) => out.byte(bucket));
  out.list(statuses, ({ id, incarnation, state }) => {
    out.id(id);
    out.varint(incarnation);
    out.word(MEMBER_STATES, state);
  });
  for (const one of broadcasts) out.raw(broadcastBytes(one));
}

function readDifference(from: ByteReader): Difference {
  return {
    buckets: from.list(BUCKETS, 1, () => readBucket(from)),
    statuses: from.list(STATUSES_MAX, STATUS_BYTES_MIN, () => readStatus(from)),
    broadcasts: readBroadcasts(from),
  };
}

function readBucket(from: ByteReader): number {
  const bucket = from.byte();
  if (bucket >= BUCKETS) throw new Malformed('bucket out of range');
  return bucket;
}

function readStatus(from: ByteReader): MemberStatus {
  return { id: from.id(), incarnation: from.varint(), state: from.word(MEMBER_STATES) };
}

function readBoolean(from: ByteReader): boolean {
  const byte = from.byte();
  if (byte > 1) throw new Malformed('invalid boolean');
  return byte === 1;
}

function ended<Read>(from: ByteReader, read: Read): Read {
  from.end();
  return read;
}

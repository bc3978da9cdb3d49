import type { z } from 'zod';
import { BoundedCache } from '@/common/base/bounded-cache';
import {
  type ClusterEvent,
  clusterEvent,
  METADATA_BYTES_MAX,
  memberMetadata,
  PROBE_FAILURES,
  type SuspicionReport,
  suspicionReport,
} from '@/common/fleet/member';
import type { Broadcast, KeyLineage, KeySuccession, Signature } from '../message';
import { ByteReader, Malformed } from './byte-reader';
import { ByteWriter } from './byte-writer';
import { readMetadata, writeMetadata } from './metadata-codec';

/** A broadcast without its signature. */
export type Claim =
  | Pick<Extract<Broadcast, { kind: 'alive' }>, 'kind' | 'metadata'>
  | Pick<Extract<Broadcast, { kind: 'left' }>, 'kind' | 'id' | 'incarnation' | 'by'>
  | Pick<Extract<Broadcast, { kind: 'accused' }>, 'kind' | 'report'>
  | Pick<Extract<Broadcast, { kind: 'event' }>, 'kind' | 'event'>;

const KINDS = ['alive', 'left', 'accused', 'event'] as const;
const SIGNERS = ['itself', 'master'] as const;
const SIGNATURE_BYTES = 64;
const KEY_BYTES = 32;
const NO_LINEAGE: KeyLineage = { firstKey: new Uint8Array(KEY_BYTES), successions: [] };
/** Allows a key rotation every few months for a decade. */
const SUCCESSIONS_MAX = 32;

interface Encoded {
  readonly whole: Uint8Array;
  readonly claim: Uint8Array;
}

/** Broadcasts are immutable and forwarded byte for byte, because newer agents may add fields. */
const encodings = new WeakMap<Broadcast, Encoded>();

/** A broadcast's cached wire encoding. */
export function broadcastBytes(broadcast: Broadcast): Uint8Array {
  return encodingOf(broadcast).whole;
}

/** The bytes that a broadcast's signature covers. */
export function signedBytes(broadcast: Broadcast): Uint8Array {
  return encodingOf(broadcast).claim;
}

/** The bytes to sign, before there is a signature. */
export function claimBytes(claim: Claim): Uint8Array {
  const out = new ByteWriter();
  writeClaim(out, claim);
  return out.done();
}

function encodingOf(broadcast: Broadcast): Encoded {
  const known = encodings.get(broadcast);
  if (known !== undefined) return known;
  const claim = claimBytes(broadcast);
  const out = new ByteWriter();
  out.word(KINDS, broadcast.kind);
  out.block(claim);
  if ('lineage' in broadcast) writeLineage(out, broadcast.lineage);
  out.raw(broadcast.signature);
  const encoded = { whole: out.done(), claim };
  encodings.set(broadcast, encoded);
  return encoded;
}

function writeClaim(out: ByteWriter, claim: Claim): void {
  switch (claim.kind) {
    case 'alive':
      writeMetadata(out, claim.metadata);
      break;
    case 'left':
      out.id(claim.id);
      out.varint(claim.incarnation);
      out.word(SIGNERS, claim.by);
      break;
    case 'accused':
      writeSuspicion(out, claim.report);
      break;
    case 'event':
      writeEvent(out, claim.event);
      break;
  }
}

function writeSuspicion(out: ByteWriter, report: SuspicionReport): void {
  out.id(report.subject);
  out.varint(report.incarnation);
  out.id(report.accuser);
  out.moment(report.atMs);
  out.word(PROBE_FAILURES, report.failure);
  out.list(report.helpers, (helper) => out.id(helper));
}

function writeEvent(out: ByteWriter, event: ClusterEvent): void {
  out.raw(Buffer.from(event.id, 'hex'));
  out.text(event.type);
  out.text(event.payload);
  out.id(event.from);
  out.moment(event.atMs);
}

/** Each broadcast arrives from many members but is decoded once. */
const recent = new BoundedCache<string, Broadcast>(512);

/**
 * Reads one broadcast.
 * @throws {Malformed}
 */
export function readBroadcast(from: ByteReader): Broadcast {
  const start = from.at;
  const kind = from.word(KINDS);
  const claim = from.block(METADATA_BYTES_MAX);
  const claimEnd = from.at - start;
  const lineage = kind === 'alive' || kind === 'event' ? readLineage(from) : NO_LINEAGE;
  const signature = readSignature(from);
  const whole = from.since(start);
  const name = Buffer.from(signature.buffer).toString('latin1');
  const known = recent.get(name);
  // A signature copied onto other content must not hit the cache.
  if (known !== undefined && Buffer.compare(broadcastBytes(known), whole) === 0) return known;
  const read = readClaim(kind, claim);
  const hasLineage = read.kind === 'alive' || read.kind === 'event';
  const broadcast = hasLineage ? { ...read, lineage, signature } : { ...read, signature };
  encodings.set(broadcast, { whole, claim: whole.subarray(claimEnd - claim.length, claimEnd) });
  return recent.put(name, broadcast);
}

function readClaim(kind: Claim['kind'], bytes: Uint8Array): Claim {
  const from = new ByteReader(bytes);
  const claim = CLAIMS[kind](from);
  if (kind !== 'alive') from.end();
  return claim;
}

const CLAIMS: { readonly [Kind in Claim['kind']]: (from: ByteReader) => Claim } = {
  alive: (from) => ({ kind: 'alive', metadata: readMetadata(from) }),
  left: (from) => ({
    kind: 'left',
    id: from.id(),
    incarnation: wellFormed(memberMetadata.shape.incarnation, from.varint()),
    by: from.word(SIGNERS),
  }),
  accused: (from) => ({
    kind: 'accused',
    report: wellFormed(suspicionReport, {
      subject: from.id(),
      incarnation: from.varint(),
      accuser: from.id(),
      atMs: from.moment(),
      failure: from.word(PROBE_FAILURES),
      helpers: from.list(8, 17, () => from.id()),
    }),
  }),
  event: (from) => ({
    kind: 'event',
    event: wellFormed(clusterEvent, {
      id: Buffer.from(from.raw(16)).toString('hex'),
      type: from.text(64),
      payload: from.text(512),
      from: from.id(),
      atMs: from.moment(),
    }),
  }),
};

function wellFormed<Form extends z.ZodType>(form: Form, value: unknown): z.output<Form> {
  const read = form.safeParse(value);
  if (!read.success) throw new Malformed('values out of range');
  return read.data;
}

function writeLineage(out: ByteWriter, { firstKey, successions }: KeyLineage): void {
  out.raw(firstKey);
  out.list(successions, ({ publicKey, endorsement }) => {
    out.raw(publicKey);
    out.raw(endorsement);
  });
}

function readLineage(from: ByteReader): KeyLineage {
  const firstKey = from.copy(KEY_BYTES);
  const sizeBytes = KEY_BYTES + SIGNATURE_BYTES;
  const readOne = (): KeySuccession => {
    const publicKey = from.copy(KEY_BYTES);
    return { publicKey, endorsement: readSignature(from) };
  };
  return { firstKey, successions: from.list(SUCCESSIONS_MAX, sizeBytes, readOne) };
}

/** Identifies a signer: the key lineage and the signature. */
export interface KeyProof {
  readonly lineage: KeyLineage;
  readonly signature: Signature;
}

export function encodeProof({ lineage, signature }: KeyProof): Uint8Array {
  const out = new ByteWriter();
  writeLineage(out, lineage);
  out.raw(signature);
  return out.done();
}

/** @throws {Malformed} */
export function readKeyProof(from: ByteReader): KeyProof {
  const proof = { lineage: readLineage(from), signature: readSignature(from) };
  from.end();
  return proof;
}

function readSignature(from: ByteReader): Signature {
  return from.copy(SIGNATURE_BYTES);
}

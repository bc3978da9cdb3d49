import { createHash } from 'node:crypto';
import type { AuditRow } from '@/common/admin/audit';
import type { Json } from '@/common/base/json';

/** The current end of the chain, to which the next row links. */
export interface AuditLink {
  readonly seq: bigint;
  /** 32 bytes. */
  readonly hash: Uint8Array;
}

/** A row as it is stored. */
export interface ChainedRow extends Omit<AuditRow, 'seq'> {
  readonly seq: bigint;
  readonly prev: Uint8Array;
  readonly hash: Uint8Array;
}

/** Before the first row. */
export const CHAIN_START: AuditLink = { seq: 0n, hash: new Uint8Array(32) };

/**
 * SHA-256 of the previous hash and the row. The row is a UTF-8 JSON array of a version, the fields
 * in the order below, and `before` and `after` with object keys sorted by UTF-16 code unit. This
 * canonical form is needed because the database preserves neither key order nor number formatting.
 */
export function hashOf(prev: Uint8Array, row: Omit<ChainedRow, 'prev' | 'hash'>): Buffer {
  const fields = [
    row.actorId,
    row.actorName,
    row.door,
    row.address,
    row.action,
    row.target,
    row.targetName,
  ];
  const head = JSON.stringify(['opsbro-audit-1', String(row.seq), row.atMs, ...fields]);
  const text = `${head.slice(0, -1)},${canonical(row.before)},${canonical(row.after)}]`;
  return createHash('sha256').update(prev).update(text).digest();
}

/** The error in a row that should follow `link`; `undefined` if it is valid. */
export function errorOf(link: AuditLink, row: ChainedRow): string | undefined {
  if (row.seq !== link.seq + 1n) return 'a row is missing before it, or it was moved';
  if (!sameBytes(row.prev, link.hash)) return "it does not match the previous row's hash";
  if (!sameBytes(row.hash, hashOf(row.prev, row))) return 'it was altered';
  return undefined;
}

export function sameBytes(one: Uint8Array, other: Uint8Array): boolean {
  return Buffer.compare(one, other) === 0;
}

function canonical(value: Json): string {
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  if (isList(value)) return `[${value.map(canonical).join()}]`;
  const members = Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1));
  return `{${members.map(([key, member]) => `${JSON.stringify(key)}:${canonical(member)}`).join()}}`;
}

function isList(value: Json): value is readonly Json[] {
  return Array.isArray(value);
}

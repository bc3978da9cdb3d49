import { z } from 'zod';
import { tableShape } from './table-shape';

/**
 * The version of the database stream used by backup, restore and move. A backup file is this stream
 * as gzipped JSON lines. Rows are ordered by key. Each is a JSON array of PostgreSQL's text output
 * in column order, which preserves every type; only bytea uses base64 instead of hex.
 * Version 2 adds the `folder` of a file.
 */
export const FORMAT = 2;

/** Fits every key and dashboard file, and excludes hidden files and paths. */
export const FILE_NAME = /^[a-z0-9][a-z0-9._-]{0,127}$/i;

const migration = z.strictObject({
  name: z.string().min(1).max(255),
  /** SHA-256 of its file, in hexadecimal. */
  checksum: z.string().regex(/^[0-9a-f]{64}$/),
});

const digest = z.strictObject({
  rows: z.number().int().min(0),
  /** SHA-256 of the table's lines, in hexadecimal. */
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
});

/** A table's row count and content hash. */
export type TableDigest = z.infer<typeof digest>;

const header = z.strictObject({
  kind: z.literal('opsbro-backup'),
  format: z.number().int().min(1),
  /** The version of the program that wrote it. */
  program: z.string().max(64),
  madeAtMs: z.number().int(),
  /** `PostgreSQL 18.6 (PGlite 0.5.16)`. */
  database: z.string().max(256),
  /** The applied migrations, in order. */
  migrations: z.array(migration).max(1_000),
});

export type BackupHeader = z.infer<typeof header>;

/** The sequence state of an auto-increment column. */
const sequence = z.strictObject({
  table: z.string().max(63),
  column: z.string().max(63),
  next: z.string().regex(/^-?\d{1,20}$/),
});

export type SequenceState = z.infer<typeof sequence>;

export const controlLine = z.discriminatedUnion('kind', [
  header,
  z.strictObject({ kind: z.literal('table'), table: tableShape }),
  z.strictObject({ kind: z.literal('table-end'), name: z.string().max(63), ...digest.shape }),
  z.strictObject({ kind: z.literal('sequences'), sequences: z.array(sequence).max(1_000) }),
  z.strictObject({
    kind: z.literal('file'),
    folder: z.enum(['keys', 'dashboards']).default('keys'),
    name: z.string().regex(FILE_NAME),
    base64: z.base64().max(128 * 1024),
  }),
  /** SHA-256 of all preceding control lines, which include the row digests. */
  z.strictObject({ kind: z.literal('end'), sha256: digest.shape.sha256 }),
]);

export type ControlLine = z.infer<typeof controlLine>;

/** A part of the stream. `end` appears only in files, to detect truncation. */
export type Piece = Exclude<ControlLine, { kind: 'end' }> | RowsPiece;

export interface RowsPiece {
  readonly kind: 'rows';
  /** Without their line feeds. */
  readonly lines: readonly string[];
}

/** `2026-11-22T16:33:24.000Z`, for messages. */
export function madeAtText({ madeAtMs }: Pick<BackupHeader, 'madeAtMs'>): string {
  return new Date(madeAtMs).toISOString();
}

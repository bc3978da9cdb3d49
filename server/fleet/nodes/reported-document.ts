import { z } from 'zod';
import { BoundedCache } from '@/common/base/bounded-cache';
import { parseJson } from '@/common/base/json';
import {
  ALL_KEYS,
  allKeys,
  DOCUMENT_SCHEMAS,
  type DocumentKind,
  type NodeDocument,
} from '@/common/protocol/node-document';
import type { Origin } from '@/server/platform/report-origin';

/** A document validated against its kind's schema. */
export interface ReportedDocument {
  readonly kind: DocumentKind;
  readonly key: string;
  /** The parsed value, so that unknown fields never reach the database. */
  readonly content: unknown;
}

/** The documents of one report. */
export interface ReportedDocuments {
  readonly origin: Origin;
  readonly documents: readonly ReportedDocument[];
}

/** The documents of one report and kind. */
export interface ReportedKind extends ReportedDocuments {
  readonly kind: DocumentKind;
}

export function byKind({ origin, documents }: ReportedDocuments): ReportedKind[] {
  return Array.from(new Set(documents.map(({ kind }) => kind)), (kind) => {
    return { origin, kind, documents: documents.filter((one) => one.kind === kind) };
  });
}

/**
 * The newest document per key. Omits invalid ones, such as those of another version.
 * @returns the documents and the number omitted
 */
export function readReported(documents: readonly NodeDocument[]): {
  readonly valid: readonly ReportedDocument[];
  readonly illFormed: number;
} {
  const byKey = new Map(documents.map((one) => [`${one.kind} ${one.key}`, one]));
  const read = [...byKey.values()].map(cachedDocumentOf);
  const reported = read.filter(({ content }) => content !== undefined);
  return { valid: reported, illFormed: read.length - reported.length };
}

/** Agents of one version report the same few hundred definitions at every start. */
const validated = new BoundedCache<string, { json: string; document: ReportedDocument }>(1_000);
const CACHED_LENGTH_MAX = 32_768;

function cachedDocumentOf({ kind, key, json }: NodeDocument): ReportedDocument {
  const known = validated.get(`${kind} ${key}`);
  if (known?.json === json) return known.document;
  const document = { kind, key, content: contentOf(kind, key, json) };
  if (json.length <= CACHED_LENGTH_MAX) validated.put(`${kind} ${key}`, { json, document });
  return document;
}

/** Documents with a node's state miss the cache. */
const compiled = new Map<DocumentKind, z.ZodType<object>>();

function contentOf(kind: DocumentKind, key: string, json: string): unknown {
  if (key === ALL_KEYS) return allKeys.safeParse(parseJson(json)).data;
  const schema = compiled.get(kind) ?? z.compile<z.ZodType<object>>(DOCUMENT_SCHEMAS[kind]);
  compiled.set(kind, schema);
  const content = schema.safeParse(parseJson(json)).data;
  if (content === undefined) return undefined;
  return key === ownKey(content) ? content : undefined;
}

/** The key comes from the content. Singleton documents have an empty key. */
function ownKey(content: object): string {
  if ('id' in content) return String(content.id);
  return 'name' in content ? String(content.name) : '';
}

import { BoundedCache } from '@/common/base/bounded-cache';
import { parseJson } from '@/common/base/json';
import {
  ALL_KEYS,
  allKeys,
  type DocumentKind,
  type NodeDocument,
  readDocument,
} from '@/common/protocol/node-document';

/** A document validated against its kind's schema. */
export interface ReportedDocument {
  readonly kind: DocumentKind;
  readonly key: string;
  /** The parsed value, so that unknown fields never reach the database. */
  readonly content: unknown;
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
  const read = [...byKey.values()].map(({ kind, key, json }) => {
    return { kind, key, content: cachedContentOf(kind, key, json) };
  });
  const reported = read.filter(({ content }) => content !== undefined);
  return { valid: reported, illFormed: read.length - reported.length };
}

/** Agents of one version report the same few hundred definitions at every start. */
const validated = new BoundedCache<string, { json: string; content: unknown }>(1_000);
const CACHED_LENGTH_MAX = 32_768;

function cachedContentOf(kind: DocumentKind, key: string, json: string): unknown {
  const known = validated.get(`${kind} ${key}`);
  if (known?.json === json) return known.content;
  const content = contentOf(kind, key, json);
  if (json.length <= CACHED_LENGTH_MAX) validated.put(`${kind} ${key}`, { json, content });
  return content;
}

function contentOf(kind: DocumentKind, key: string, json: string): unknown {
  if (key === ALL_KEYS) return allKeys.safeParse(parseJson(json)).data;
  const content = readDocument(kind, json);
  if (content === undefined) return undefined;
  return key === ownKey(content) ? content : undefined;
}

/** The key comes from the content. Singleton documents have an empty key. */
function ownKey(content: object): string {
  if ('id' in content) return String(content.id);
  return 'name' in content ? String(content.name) : '';
}

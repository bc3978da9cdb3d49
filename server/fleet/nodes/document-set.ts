import { hashOfText } from '@/common/node/text-hash';
import { ALL_KEYS, type DocumentKind, type DocumentOf } from '@/common/protocol/node-document';
import type { ReportedDocument, ReportedKind } from './reported-document';

/** All documents of one kind, which many nodes have in common. */
export interface DocumentSet {
  /** Computed here from the validated content, so that no agent can choose it. */
  readonly hash: string;
  readonly kind: DocumentKind;
  readonly documents: readonly ReportedDocument[];
  /** The reporting node's own fields of each document, by key. The hash omits them. */
  readonly states?: Readonly<Record<string, object>>;
}

/** The other kinds consist mostly of a node's state. */
const SHARED_KINDS: readonly DocumentKind[] = ['check', 'dashboard', 'pack', 'detector'];

export function isSharedKind(kind: DocumentKind): boolean {
  return SHARED_KINDS.includes(kind);
}

/** @returns `undefined` unless the report has a key list and exactly its documents */
export function completeSetOf({ kind, documents: all }: ReportedKind): DocumentSet | undefined {
  const list = all.find(({ key }) => key === ALL_KEYS)?.content;
  if (!Array.isArray(list)) return undefined;
  const listed = new Set<unknown>(list);
  const documents = all.filter(({ key }) => key !== ALL_KEYS);
  if (documents.length === 0 || documents.length !== listed.size) return undefined;
  if (!documents.every(({ key }) => listed.has(key))) return undefined;
  if (kind === 'detector') return detectorSet(documents);
  return { hash: hashOfText([kind, ...documents.map(hashOf).sort()].join(' ')), kind, documents };
}

function detectorSet(reported: readonly ReportedDocument[]): DocumentSet {
  const split = reported
    .toSorted((one, other) => (one.key < other.key ? -1 : 1))
    .map(({ kind, key, content }) => {
      const { state, reason, gives, sinceMs, ...definition } = content as DocumentOf<'detector'>;
      return { shared: { kind, key, content: definition }, own: { state, reason, gives, sinceMs } };
    });
  const documents = split.map(({ shared }) => shared);
  const states = Object.fromEntries(split.map(({ shared, own }) => [shared.key, own]));
  return { hash: hashOfText(JSON.stringify(documents)), kind: 'detector', documents, states };
}

/** Equal documents of different nodes are usually one object; see `readReported`. */
const hashes = new WeakMap<ReportedDocument, string>();

function hashOf(document: ReportedDocument): string {
  const hash = hashes.get(document) ?? hashOfText(JSON.stringify([document.key, document.content]));
  hashes.set(document, hash);
  return hash;
}

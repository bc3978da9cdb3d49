import type { SectionSink } from '@/agent/collectors/report-sink';
import type { Log } from '@/common/base/log';
import {
  ALL_KEYS,
  DOCUMENT_LENGTH_MAX,
  type DocumentKind,
  type DocumentOf,
  type NodeDocument,
  readDocument,
  SINGLE_KINDS,
  type SingleKind,
} from '@/common/protocol/node-document';
import { SECTIONS } from '@/common/protocol/report-sections';

type Listed = Exclude<DocumentKind, SingleKind>;

/** The source of each document kind, called whenever it may have changed. */
export type DocumentSources = {
  readonly [Kind in Listed]: () => readonly DocumentOf<Kind>[];
} & {
  readonly [Kind in SingleKind]: () => DocumentOf<Kind>;
};

export interface DocumentReporterDeps {
  readonly sink: SectionSink<'documents'>;
  readonly sources: DocumentSources;
  readonly log: Log;
}

/** Text length limits, tried in turn until the document fits. */
const TEXT_LENGTHS = [4_000, 1_000, 250, 60];
/** Never truncated, because waivers and links refer to them. */
const NAMES = ['id', 'name'];

/** Reports each configuration document when it changes. */
export class DocumentReporter {
  readonly #deps: DocumentReporterDeps;
  readonly #reported = new Map<string, string>();

  constructor(deps: DocumentReporterDeps) {
    this.#deps = deps;
  }

  /** Forgets what was reported, so that each kind is next reported in full. */
  forget(): void {
    this.#reported.clear();
  }

  /**
   * Reports any changes to documents of this kind.
   * @param withheld keys that are listed, but whose documents follow later
   */
  report(kind: DocumentKind, withheld: readonly string[] = []): void {
    const changed = isSingle(kind)
      ? this.#changeOf(kind, '', this.#deps.sources[kind]())
      : this.#changesOf(kind, withheld);
    if (changed.length === 0) return;
    this.#deps.sink.add(
      'documents',
      ...(kind === 'detector' ? this.#withOthers(kind, changed) : changed),
    );
  }

  /** The server shares only a complete set, and stores a row for a document that arrives alone. */
  #withOthers(kind: DocumentKind, changed: readonly NodeDocument[]): readonly NodeDocument[] {
    const all = this.#reportedOf(kind);
    return all.length <= SECTIONS.documents.limit ? all : changed;
  }

  /** A key may contain spaces, as a file name does. */
  #reportedOf(kind: DocumentKind): NodeDocument[] {
    return [...this.#reported]
      .filter(([place]) => place.startsWith(`${kind} `))
      .map(([place, json]) => ({ kind, key: place.slice(kind.length + 1), json }));
  }

  #changesOf(kind: Listed, withheld: readonly string[]): NodeDocument[] {
    const present = this.#deps.sources[kind]();
    const keys = present.map(keyOf).filter((key) => key !== '');
    const changed = present.flatMap((one) =>
      withheld.includes(keyOf(one)) ? [] : this.#changeOf(kind, keyOf(one), one),
    );
    const kept = new Set(keys);
    for (const { key } of this.#reportedOf(kind)) {
      if (key !== ALL_KEYS && !kept.has(key)) this.#reported.delete(`${kind} ${key}`);
    }
    return [...changed, ...this.#ifChanged(kind, ALL_KEYS, JSON.stringify([...keys].sort()))];
  }

  #changeOf(kind: DocumentKind, key: string, content: object): NodeDocument[] {
    const json = fitting(content);
    if (this.#reported.get(`${kind} ${key}`) === json) return [];
    if (json.length <= DOCUMENT_LENGTH_MAX && readDocument(kind, json) !== undefined)
      return this.#ifChanged(kind, key, json);
    this.#deps.log.warn('failed to report a document', { kind, key, length: json.length });
    return [];
  }

  #ifChanged(kind: DocumentKind, key: string, json: string): NodeDocument[] {
    const place = `${kind} ${key}`;
    if (this.#reported.get(place) === json) return [];
    this.#reported.set(place, json);
    return [{ kind, key, json }];
  }
}

function isSingle(kind: DocumentKind): kind is SingleKind {
  return SINGLE_KINDS.some((one) => one === kind);
}

function keyOf(content: { readonly id: string } | { readonly name: string }): string {
  return 'id' in content ? content.id : content.name;
}

function fitting(content: object): string {
  const whole = JSON.stringify(content);
  if (whole.length <= DOCUMENT_LENGTH_MAX) return whole;
  const shorter = TEXT_LENGTHS.map((length) => JSON.stringify(content, cutTo(length)));
  return shorter.find((json) => json.length <= DOCUMENT_LENGTH_MAX) ?? whole;
}

function cutTo(length: number) {
  return (key: string, value: unknown): unknown => {
    if (typeof value !== 'string' || value.length <= length || NAMES.includes(key)) return value;
    return `${value.slice(0, length - 1)}…`;
  };
}

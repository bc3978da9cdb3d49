import { type Document, isMap, isScalar, isSeq, LineCounter } from 'yaml';
import { messageOf } from '@/common/base/errors';
import { parseYaml } from '@/common/base/parse-yaml';
import { droppedTextWarnings, spellingsOf } from '@/common/base/yaml-as-typed';

/** A parsed YAML file. */
export interface YamlText {
  readonly value: unknown;
  /** The value with numbers such as `8.10` as their typed text; absent without such numbers. */
  readonly spellings?: unknown;
  /** Each starts with its location. */
  readonly warnings: readonly string[];
  /** The location of a key or its nearest ancestor, such as `/…/pack.yaml:3:1`. */
  at(keys: readonly PropertyKey[]): string;
  /** The comment above a key, as the original documents its parameters; empty without one. */
  commentAbove(key: string): string;
}

/** A file error whose message starts with its location. */
class YamlFault extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'YamlFault';
  }
}

type YamlVersion = '1.1' | '1.2';

/**
 * @param version `1.1` for the original's files, in which `yes` is true
 * @throws {Error} for invalid YAML; the message starts with the location
 */
export function readYaml(path: string, text: string, version: YamlVersion = '1.2'): YamlText {
  const { read, value } = readValue(path, text, version);
  // The tree is ten times the size of the text and rarely needed, so it is reparsed on demand.
  const held = new WeakRef(read);
  const tree = () => held.deref() ?? readTree(path, text, version);
  return {
    value,
    spellings: version === '1.1' ? undefined : spellingsOf(read.document),
    warnings: warningsOf(read, text),
    at: (keys) => {
      const { document, placeOf } = tree();
      return placeOf(offsetOf(document.contents, keys));
    },
    commentAbove: (key) => commentAbove(tree().document, key),
  };
}

function warningsOf({ document, placeOf }: Tree, text: string): string[] {
  return droppedTextWarnings(document, text).map(
    ({ offset, message }) => `${placeOf(offset)}: ${message}.`,
  );
}

function readValue(path: string, text: string, version: YamlVersion) {
  try {
    const read = readTree(path, text, version);
    return { read, value: (read.document.toJS({ maxAliasCount: 100 }) ?? null) as unknown };
  } catch (error) {
    if (error instanceof YamlFault) throw error;
    throw new YamlFault(`${path}:1:1: ${messageOf(error)}.`);
  }
}

interface Tree {
  readonly document: Document;
  placeOf(offset: number): string;
}

function readTree(path: string, text: string, version: YamlVersion): Tree {
  const lineCounter = new LineCounter();
  const placeOf = (offset: number) => {
    const { line, col } = lineCounter.linePos(offset);
    return `${path}:${Math.max(line, 1)}:${Math.max(col, 1)}`;
  };
  const document = parseYaml(text, lineCounter, version);
  const [error] = document.errors;
  if (error !== undefined) throw new YamlFault(`${placeOf(error.pos[0])}: ${error.message}.`);
  return { document, placeOf };
}

function offsetOf(root: unknown, keys: readonly PropertyKey[]): number {
  let node = root;
  let offset = startOf(root);
  for (const key of keys) {
    const [place, inner] = childAt(node, key);
    if (place === undefined) break;
    offset = startOf(place) || offset;
    node = inner;
  }
  return offset;
}

/** The node to report as the location, and the node to descend into. */
function childAt(node: unknown, key: PropertyKey): readonly [unknown, unknown] {
  if (isMap(node)) {
    const pair = node.items.find((item) => isScalar(item.key) && String(item.key.value) === key);
    return [pair?.key, pair?.value];
  }
  const item = isSeq(node) ? node.items[Number(key)] : undefined;
  return [item, item];
}

function startOf(node: unknown): number {
  const { range } = Object(node) as { readonly range?: readonly number[] | null };
  return range?.[0] ?? 0;
}

function commentAbove(document: Tree['document'], key: string): string {
  const root: unknown = document.contents;
  if (!isMap(root)) return '';
  const index = root.items.findIndex((item) => isScalar(item.key) && item.key.value === key);
  const pair = root.items[index];
  if (pair === undefined || !isScalar(pair.key)) return '';
  // Comments above the first key belong to the map or the document.
  const first = index === 0 ? [document.commentBefore ?? '', root.commentBefore ?? ''] : [];
  return [...first, pair.key.commentBefore ?? '']
    .join('\n')
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '')
    .join(' ');
}

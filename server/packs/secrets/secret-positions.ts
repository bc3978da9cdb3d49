import { isAlias, isMap, isNode, isScalar, isSeq, parseDocument } from 'yaml';
import { withLineFeeds } from '@/common/base/parse-yaml';

/** A secret value in a parameter file. */
export interface SecretPosition {
  readonly name: string;
  readonly value: unknown;
  readonly start: number;
  readonly end: number;
  /** It has an anchor, so an alias can copy it. */
  readonly isShared: boolean;
}

/** Finds the non-empty values of these parameters, in file order. */
export function secretPositions(text: string, names: readonly string[]): SecretPosition[] {
  const document = parseDocument(withLineFeeds(text), { uniqueKeys: false });
  const resolved = (node: unknown): unknown => (isAlias(node) ? node.resolve(document) : node);
  const within = (name: string, written: unknown): SecretPosition[] => {
    const entry = resolved(written);
    const value = isMap(entry) ? resolved(entry.get('default', true)) : entry;
    return (isSeq(value) ? value.items : [value]).flatMap((node) => {
      if (!isScalar(node) || !node.range || (node.value ?? '') === '') return [];
      const isShared = [entry, value, node].some((each) => isNode(each) && each.anchor);
      const [start, valueEnd] = node.range;
      // A block scalar's range includes its last line break.
      const end = start + text.slice(start, valueEnd).trimEnd().length;
      return [{ name, value: node.value, isShared, start, end }];
    });
  };
  const pairs = isMap(document.contents) ? document.contents.items : [];
  return pairs
    .flatMap(({ key, value }) => (names.includes(String(key)) ? within(String(key), value) : []))
    .sort((a, b) => a.start - b.start);
}

/** Replaces each position with its `source`. */
export function replacePositions(
  text: string,
  positions: readonly (SecretPosition & { readonly source: string })[],
): string {
  return positions
    .filter(({ start }, index) => start !== positions[index - 1]?.start)
    .reduceRight(
      (result, { start, end, source }) => result.slice(0, start) + source + result.slice(end),
      text,
    );
}

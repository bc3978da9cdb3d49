import { type Document, isMap, isNode, isScalar, isSeq, type YAMLMap, type YAMLSeq } from 'yaml';

/** Sets a value, or deletes it if it is undefined. Entries that remain keep their comments. */
export function setKeepingComments(
  document: Document,
  keys: readonly unknown[],
  value: unknown,
): void {
  const former = document.getIn(keys, true);
  if (value === undefined) {
    if (former !== undefined) document.deleteIn(keys);
    return;
  }
  const node = document.createNode(value);
  if (isMap(former) && isMap(node)) {
    setEntries(document, keys, former, Object(value));
    return;
  }
  if (isSeq(former) && isSeq(node)) reuseItems(former, node);
  if (isNode(former))
    Object.assign(node, { comment: former.comment, commentBefore: former.commentBefore });
  const parent = document.getIn(keys.slice(0, -1), true);
  // `{}` is the only way to write an empty mapping, so it is not a choice of style.
  if (isMap(parent) && parent.items.length === 0) parent.flow = false;
  document.setIn(keys, node);
}

function setEntries(
  document: Document,
  keys: readonly unknown[],
  former: YAMLMap,
  values: Readonly<Record<string, unknown>>,
): void {
  former.items = former.items.filter(({ key }) => Object.hasOwn(values, String(key)));
  for (const [name, value] of Object.entries(values)) {
    if (!former.has(name) || String(former.get(name)) !== String(value))
      setKeepingComments(document, [...keys, name], value);
  }
}

function reuseItems(former: YAMLSeq, list: YAMLSeq): void {
  const textOf = (item: unknown): unknown => (isScalar(item) ? item.value : item);
  list.flow = former.flow ?? false;
  list.items = list.items.map(
    (item) => former.items.find((old) => textOf(old) === textOf(item)) ?? item,
  );
}

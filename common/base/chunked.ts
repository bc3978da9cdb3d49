/** Splits items into ordered chunks of a maximum size. Empty input gives one empty chunk. */
export function chunked<Item>(
  items: readonly Item[],
  lengthMax: number,
): readonly (readonly Item[])[] {
  const count = Math.max(1, Math.ceil(items.length / lengthMax));
  return Array.from({ length: count }, (_, at) =>
    items.slice(at * lengthMax, (at + 1) * lengthMax),
  );
}

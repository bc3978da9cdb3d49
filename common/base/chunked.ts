/** The same items in their order, in lists of at most so many; one empty list for none. */
export function chunked<Item>(
  items: readonly Item[],
  lengthMax: number,
): readonly (readonly Item[])[] {
  const count = Math.max(1, Math.ceil(items.length / lengthMax));
  return Array.from({ length: count }, (_, at) =>
    items.slice(at * lengthMax, (at + 1) * lengthMax),
  );
}

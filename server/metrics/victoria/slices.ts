/** Consecutive parts of at most `size` items, but at least one. */
export function slices<Item>(items: readonly Item[], size: number): Item[][] {
  const step = Math.max(1, Math.floor(size));
  const parts: Item[][] = [];
  for (let start = 0; start < items.length; start += step)
    parts.push(items.slice(start, start + step));
  return parts;
}

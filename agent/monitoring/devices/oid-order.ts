/** The order in which a device returns its objects. */
export function compareOids(a: string, b: string): number {
  const [left, right] = [a.split('.'), b.split('.')];
  for (const [at, arc] of left.entries()) {
    const difference = Number(arc) - Number(right[at] ?? -1);
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}

const BARS = '▁▂▃▄▅▆▇█';

/** A line of bars from the least to the greatest value; a gap is a gap. */
export function sparkText(values: readonly (number | null)[]): string {
  const known = values.filter((value) => value !== null);
  const least = Math.min(...known);
  const spread = Math.max(...known) - least;
  return values
    .map((value) => {
      if (value === null) return ' ';
      const share = spread === 0 ? 0 : (value - least) / spread;
      return BARS[Math.min(BARS.length - 1, Math.floor(share * BARS.length))];
    })
    .join('');
}

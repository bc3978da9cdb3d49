const BARS = '▁▂▃▄▅▆▇█';

/** A sparkline scaled from the minimum to the maximum. Missing values leave a gap. */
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

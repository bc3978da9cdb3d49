/** C's and Python's `%g`, which Graphite uses in derived series names: `2.5`, `1e+06`. */
export function formatGeneral(value: number): string {
  if (value === 0 || !Number.isFinite(value)) return value === 0 ? '0' : 'inf';
  const [digits = '', exponent = '0'] = value.toExponential(5).split('e');
  const power = Number(exponent);
  if (power >= -4 && power < 6) return String(Number(value.toPrecision(6)));
  const sign = power < 0 ? '-' : '+';
  return `${Number(digits)}e${sign}${String(Math.abs(power)).padStart(2, '0')}`;
}

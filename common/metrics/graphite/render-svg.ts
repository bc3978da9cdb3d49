import { endOf, type TimeSeries, type Value } from './time-series';

export interface Picture {
  readonly width: number;
  readonly height: number;
  readonly title: string;
}

interface Scale {
  /** A value's position in pixels. */
  readonly at: (value: number) => number;
  readonly ticks: readonly number[];
}

/** A colour-blind-safe palette (Okabe and Ito). */
const COLOURS = ['#0072b2', '#e69f00', '#009e73', '#cc79a7', '#56b4e9', '#d55e00', '#6b6b6b'];
const FONT_PIXELS = 11;
const LEFT = 56;
const RIGHT = 12;
const LEGEND_MAX = 12;
/** Time axis tick intervals, in seconds. */
const TIME_STEPS = [
  10, 60, 300, 900, 3_600, 10_800, 21_600, 86_400, 604_800, 2_592_000, 31_536_000,
];

/** Renders a standalone SVG chart without scripts. Gaps are preserved and times are UTC. */
export function toSvg(list: readonly TimeSeries[], { width, height, title }: Picture): string {
  const shown = list.slice(0, LEGEND_MAX);
  const legend = shown.map(({ name }, index) => ({ name, colour: colourOf(index) }));
  const top = title === '' ? 10 : 28;
  const bottom = height - 22 - legend.length * (FONT_PIXELS + 4);
  const values = list.flatMap((series) => series.values.filter((value) => value !== null));
  const y = valueScale(values, { top, bottom });
  const right = width - RIGHT;
  const x = timeScale(list, { left: LEFT, right });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="${FONT_PIXELS}" role="img">`,
    `<title>${escaped(title || 'Metrics')}</title>`,
    `<rect width="${width}" height="${height}" fill="#fff"/>`,
    title === '' ? '' : text(title, { x: width / 2, y: 18, anchor: 'middle' }),
    ...y.ticks.map(
      (tick) =>
        horizontal(y.at(tick), width) +
        text(shortly(tick), { x: LEFT - 6, y: y.at(tick) + 4, anchor: 'end' }),
    ),
    ...x.ticks.map((tick) =>
      text(timeText(tick, x.ticks), {
        x: x.at(tick),
        y: bottom + 16,
        anchor: x.at(tick) > right - 20 ? 'end' : 'middle',
      }),
    ),
    list.length === 0
      ? text('No data', { x: width / 2, y: (top + bottom) / 2, anchor: 'middle' })
      : '',
    ...list.map(
      (series, index) =>
        `<path d="${pathOf(series, x, y)}" fill="none" stroke="${colourOf(index)}" stroke-width="1.2" stroke-linejoin="round" stroke-linecap="round"/>`,
    ),
    ...legend.map(({ name, colour }, index) => {
      const line = bottom + 22 + (index + 1) * (FONT_PIXELS + 4) - 6;
      return `<rect x="${LEFT}" y="${line - 8}" width="9" height="9" fill="${colour}"/>${text(name, { x: LEFT + 14, y: line, anchor: 'start' })}`;
    }),
    '</svg>',
  ].join('');
}

function colourOf(index: number): string {
  return COLOURS[index % COLOURS.length] ?? '#000';
}

function pathOf({ values, startSeconds, stepSeconds }: TimeSeries, x: Scale, y: Scale): string {
  const place = (value: number, index: number) =>
    `${x.at(startSeconds + index * stepSeconds).toFixed(1)} ${y.at(value).toFixed(1)}`;
  let before: Value = null;
  const parts = values.map((value, index) => {
    // A value alone between two gaps is a dot.
    const move = before === null ? 'M' : 'L';
    before = value;
    return value === null ? '' : `${move}${place(value, index)}${move === 'M' ? 'h0' : ''}`;
  });
  return parts.join('');
}

function valueScale(
  values: readonly number[],
  { top, bottom }: { top: number; bottom: number },
): Scale {
  let low = 0;
  let high = Number.NEGATIVE_INFINITY;
  for (const value of values) {
    low = Math.min(low, value);
    high = Math.max(high, value);
  }
  if (!(high > low)) high = low + 1;
  const rough = (high - low) / Math.max(2, Math.floor((bottom - top) / 40));
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = power * ([1, 2, 5].find((each) => each * power >= rough) ?? 10);
  const [from, to] = [Math.floor(low / step), Math.ceil(high / step)];
  const ticks = Array.from({ length: to - from + 1 }, (_, index) => (from + index) * step);
  const share = (bottom - top) / ((to - from) * step);
  return { ticks, at: (value) => bottom - (value - from * step) * share };
}

function timeScale(
  list: readonly TimeSeries[],
  { left, right }: { left: number; right: number },
): Scale {
  let from = Number.POSITIVE_INFINITY;
  let to = 0;
  for (const series of list) {
    from = Math.min(from, series.startSeconds);
    to = Math.max(to, endOf(series));
  }
  if (!(to > from)) return { ticks: [], at: () => left };
  const room = Math.max(1, Math.floor((right - left) / 80));
  const step = TIME_STEPS.find((each) => (to - from) / each <= room) ?? to - from;
  const first = Math.ceil(from / step) * step;
  const ticks = Array.from(
    { length: Math.floor((to - first) / step) + 1 },
    (_, index) => first + index * step,
  );
  return { ticks, at: (seconds) => left + ((seconds - from) / (to - from)) * (right - left) };
}

function timeText(seconds: number, [first = 0, second = 0]: readonly number[]): string {
  const iso = new Date(seconds * 1_000).toISOString();
  if (second - first >= 86_400) return iso.slice(0, 10);
  return second - first < 60 && second > 0 ? iso.slice(11, 19) : iso.slice(11, 16);
}

/** `1.5k`, `20M` */
function shortly(value: number): string {
  const size = Math.abs(value);
  const [by, letter] =
    size >= 1e12
      ? [1e12, 'T']
      : size >= 1e9
        ? [1e9, 'G']
        : size >= 1e6
          ? [1e6, 'M']
          : size >= 1e4
            ? [1e3, 'k']
            : [1, ''];
  return `${Number((value / by).toPrecision(4))}${letter}`;
}

function horizontal(y: number, width: number): string {
  return `<path d="M${LEFT} ${y.toFixed(1)}H${width - RIGHT}" stroke="#ddd"/>`;
}

function text(words: string, { x, y, anchor }: { x: number; y: number; anchor: string }): string {
  return `<text x="${x.toFixed(1)}" y="${y.toFixed(1)}" text-anchor="${anchor}">${escaped(words)}</text>`;
}

function escaped(words: string): string {
  const signs: Readonly<Record<string, string>> = {
    '<': '&lt;',
    '>': '&gt;',
    '&': '&amp;',
    '"': '&quot;',
  };
  return words.replace(/[<>&"]/g, (sign) => signs[sign] ?? '').replace(/\p{Cc}/gu, ' ');
}

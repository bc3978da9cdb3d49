import type { MetricApi } from '@/agent/metrics/metric-api';
import { AppError } from '@/common/base/errors';
import { formatValue } from '@/common/base/format';
import type { Unit } from '@/common/base/metric';
import type { LocalApi } from '../local/local-api';
import { html, type Markup } from './markup';

/** `keptMs`: how long the range's charts are cached. */
export const RANGES = [
  { name: 'hour', seconds: 3_600, start: '1 hour ago', keptMs: 4_000 },
  { name: 'day', seconds: 86_400, start: '24 hours ago', keptMs: 60_000 },
  { name: 'year', seconds: 365 * 86_400, start: '1 year ago', keptMs: 600_000 },
] as const;

export type Range = (typeof RANGES)[number];

interface Panel {
  readonly title: string;
  readonly unit: Unit;
  /** Graphite targets by line name. The first path segment is this node. */
  readonly lines: Readonly<Record<string, string>>;
}

const PANELS: readonly Panel[] = [
  {
    title: 'CPU',
    unit: 'percent',
    lines: {
      programs: '*.cpustats.cpu_all.%user',
      kernel: '*.cpustats.cpu_all.%system',
      waiting: '*.cpustats.cpu_all.%iowait',
    },
  },
  {
    title: 'Memory',
    unit: 'percent',
    lines: { memory: '*.memory.phys_used', swap: '*.memory.swap_used' },
  },
  {
    title: 'Load',
    unit: 'tasks',
    lines: { '1 min': '*.loadaverage.load1', '15 min': '*.loadaverage.load15' },
  },
  {
    title: 'File systems',
    unit: 'percent',
    lines: { fullest: 'maxSeries(*.diskusage.*.pct_used)' },
  },
  {
    title: 'Disks',
    unit: 'bytes/s',
    lines: {
      read: '*.host_throughput.read_bytes_s',
      written: '*.host_throughput.write_bytes_s',
    },
  },
  {
    title: 'Network',
    unit: 'bytes/s',
    lines: {
      received: '*.host_throughput.recv_bytes_s',
      sent: '*.host_throughput.trans_bytes_s',
    },
  },
];

/** The drawing is stretched by the page. Labels are outside it and keep their size. */
const WIDTH = 360;
const HEIGHT = 100;
const POINTS_MAX = 180;

type Point = readonly [value: number | null, seconds: number];

interface Line {
  readonly target: string;
  readonly datapoints: readonly Point[];
}

interface Span {
  readonly range: Range;
  readonly fromSeconds: number;
}

/** Charts from the local sample store, or the reason why there is none. */
export async function charts(api: LocalApi, range: Range, nowMs: number): Promise<Markup> {
  const span = { range, fromSeconds: Math.floor(nowMs / 1_000) - range.seconds };
  try {
    const metrics = await api.metrics();
    const figures: Markup[] = [];
    for (const panel of PANELS) figures.push(figure(panel, await read(metrics, panel, span), span));
    return html`<div class="charts">${figures}</div>`;
  } catch (error) {
    if (!AppError.is(error)) throw error;
    return html`<p class="card note">${error.message}</p>`;
  }
}

async function read(metrics: MetricApi, { lines }: Panel, { fromSeconds }: Span): Promise<Line[]> {
  const given = new URLSearchParams(`format=json&from=${fromSeconds}&maxDataPoints=${POINTS_MAX}`);
  for (const [name, target] of Object.entries(lines)) {
    given.append('target', `alias(${target}, "${name}")`);
  }
  const answer = await metrics.graphite('render', given);
  return answer.is === 'json' ? (answer.value as Line[]) : [];
}

function figure({ title, unit }: Panel, lines: readonly Line[], span: Span): Markup {
  const values = lines.flatMap(valuesOf);
  if (values.length === 0) {
    return html`<figure class="card"><h3>${title}</h3><p class="note">No samples in the last ${span.range.name}.</p></figure>`;
  }
  const top = topOf(Math.max(...values), unit);
  const paths = lines.map(
    ({ datapoints }, at) => html`<path class="line-${at}" d="${pathOf(datapoints, top, span)}"/>`,
  );
  const legend = lines.map(
    (line, at) =>
      html`<span class="line-${at}">${line.target} <b>${formatValue(valuesOf(line).at(-1), unit)}</b></span>`,
  );
  return html`<figure class="card"><h3>${title}</h3>
<p class="axis">${formatValue(top, unit)}</p>
<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" role="img" aria-label="${title}, last ${span.range.name}">
<path class="grid" d="M0 0H${WIDTH}M0 ${HEIGHT / 2}H${WIDTH}M0 ${HEIGHT}H${WIDTH}"/>${paths}</svg>
<p class="axis"><span>${span.range.start}</span><span>now</span></p>
<figcaption>${legend}</figcaption></figure>`;
}

function valuesOf({ datapoints }: Line): number[] {
  return datapoints.flatMap(([value]) => value ?? []);
}

/** Rounds up to a round number, or to a power of two for bytes. */
function topOf(greatest: number, unit: Unit): number {
  if (unit === 'bytes/s') return 2 ** Math.ceil(Math.log2(Math.max(greatest, 1_024)));
  const power = 10 ** Math.floor(Math.log10(Math.max(greatest, 1)));
  return power * ([1, 2, 5].find((each) => each * power >= greatest) ?? 10);
}

/** Gaps break the line, and an isolated value is drawn as a dot. */
function pathOf(points: readonly Point[], top: number, { range, fromSeconds }: Span): string {
  const parts = points.map(([value, seconds], at) => {
    if (value === null) return '';
    const x = (Math.max(0, seconds - fromSeconds) / range.seconds) * WIDTH;
    const place = `${x.toFixed(1)} ${((1 - value / top) * HEIGHT).toFixed(1)}`;
    return typeof points[at - 1]?.[0] === 'number' ? `L${place}` : `M${place}h0`;
  });
  return parts.join('');
}

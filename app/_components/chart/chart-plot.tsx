'use client';
import uPlot from 'uplot';
import type { ChartOutage } from './chart-series';
import 'uplot/dist/uPlot.min.css';
import { type RefObject, useEffect, useRef } from 'react';
import type { Unit } from '@/common/base/metric';
import { chartPalette, tinted, useShownTheme } from './chart-palette';
import { type PlotEvents, plotOptions } from './plot-options';
import { drawRibbon } from './plot-ribbon';
import type { Plot } from './prepare-plot';
import type { ChangeMark } from './prepare-ribbon';
import { syncWhileVisible } from './sync-while-visible';
import type { TimeSpan } from './time-range';

const STRIPES_PX = 6;

/** Hatches the incomplete region from `fromMs` to the right edge. */
function hatch(chart: uPlot, fromMs: number | undefined, colour: string): void {
  if (fromMs === undefined) return;
  const { ctx, bbox } = chart;
  const left = Math.max(bbox.left, chart.valToPos(fromMs, 'x', true));
  const width = bbox.left + bbox.width - left;
  if (width <= 0) return;
  ctx.save();
  ctx.beginPath();
  ctx.rect(left, bbox.top, width, bbox.height);
  ctx.clip();
  ctx.strokeStyle = colour;
  ctx.lineWidth = devicePixelRatio;
  ctx.beginPath();
  const gap = STRIPES_PX * devicePixelRatio;
  for (let x = left - bbox.height; x < left + width; x += gap) {
    ctx.moveTo(x, bbox.top + bbox.height);
    ctx.lineTo(x + bbox.height, bbox.top);
  }
  ctx.stroke();
  ctx.restore();
}

/** Keeps a short outage visible in a long range. */
const OUTAGE_PX_MIN = 2;

function shade(chart: uPlot, outages: Drawing['outages'], colour: string): void {
  const { ctx, bbox } = chart;
  ctx.save();
  ctx.beginPath();
  ctx.rect(bbox.left, bbox.top, bbox.width, bbox.height);
  ctx.clip();
  ctx.fillStyle = tinted(colour, 0.22);
  const xOf = (atMs: number) => chart.valToPos(atMs, 'x', true);
  for (const { startMs, endMs } of outages ?? []) {
    const right = endMs === null ? bbox.left + bbox.width : xOf(endMs);
    const width = Math.max(right - xOf(startMs), OUTAGE_PX_MIN * devicePixelRatio);
    ctx.fillRect(xOf(startMs), bbox.top, width, bbox.height);
  }
  ctx.restore();
}

interface Drawing {
  readonly plot: Plot;
  readonly span: TimeSpan;
  /** Start of the incomplete last bucket; undefined if not visible. */
  readonly partialFromMs: number | undefined;
  /** Change markers. */
  readonly marks: readonly ChangeMark[];
  readonly outages: readonly ChartOutage[] | undefined;
}

export interface ChartPlotProps extends Drawing {
  readonly unit: Unit;
  readonly valueMax: number | undefined;
  readonly stacked: boolean;
  readonly events: PlotEvents;
}

const HEIGHT = 240;

/** A time series canvas. Pointer, drag and double-click go to `events`. */
export function ChartPlot(props: ChartPlotProps) {
  // The canvas is reused for new data as long as its structure is unchanged.
  const theme = useShownTheme();
  const lines = props.plot.lines.map(
    (line) => `${line.colour}${line.style}${line.dash}${line.offScale}`,
  );
  const bands = props.plot.bands.map(({ upper, lower }) => `${upper}-${lower}`);
  return <Canvas key={[theme, ...lines, ...bands].join()} {...props} />;
}

function Canvas({ unit, valueMax, stacked, events, ...drawing }: ChartPlotProps) {
  const { plot, span, partialFromMs, marks, outages } = drawing;
  const frame = useRef<HTMLDivElement>(null);
  const chart = useRef<uPlot | undefined>(undefined);
  const latest = useRef<Drawing & { readonly events: PlotEvents }>({ ...drawing, events });

  useEffect(() => {
    latest.current = { plot, span, partialFromMs, marks, outages, events };
  });

  useEffect(() => {
    if (chart.current !== undefined)
      draw(chart.current, { plot, span, partialFromMs, marks, outages });
  }, [plot, span, partialFromMs, marks, outages]);

  useEffect(() => {
    const element = frame.current;
    if (element === null) return;
    const palette = chartPalette();
    const look = { unit, valueMax, stacked, palette };
    const size = { width: Math.max(80, element.clientWidth), height: HEIGHT };
    const options = plotOptions(latest.current.plot, look, forwarded(latest));
    options.hooks = {
      ...options.hooks,
      drawClear: [
        (drawn) => shade(drawn, latest.current.outages, palette.critical),
        (drawn) => hatch(drawn, latest.current.partialFromMs, palette.grid),
        (drawn) => drawRibbon(drawn, latest.current.marks, palette),
      ],
    };
    const made = new uPlot({ ...options, ...size }, dataOf(latest.current.plot), element);
    draw(made, latest.current);
    chart.current = made;
    const observer = new ResizeObserver(([entry]) => {
      const width = Math.round(entry?.contentRect.width ?? 0);
      if (width > 0 && width !== made.width) made.setSize({ width, height: HEIGHT });
    });
    observer.observe(element);
    const leave = syncWhileVisible(made, element);
    return () => {
      observer.disconnect();
      leave();
      chart.current = undefined;
      made.destroy();
    };
  }, [unit, valueMax, stacked]);

  return <div ref={frame} className="h-60 w-full min-w-0 cursor-crosshair overflow-hidden" />;
}

/** Forwards to the latest handlers, because the canvas outlives a render. */
function forwarded(latest: RefObject<{ readonly events: PlotEvents }>): PlotEvents {
  return {
    onCursor: (atMs) => latest.current.events.onCursor(atMs),
    onZoom: (fromMs, toMs) => latest.current.events.onZoom(fromMs, toMs),
    onZoomOut: () => latest.current.events.onZoomOut(),
  };
}

function draw(chart: uPlot, { plot, span }: Drawing): void {
  chart.batch(() => {
    chart.setData(dataOf(plot), false);
    chart.setScale('x', { min: span.fromMs, max: span.toMs });
  });
}

function dataOf({ times, lines }: Plot): uPlot.AlignedData {
  return [[...times], ...lines.map(({ values }) => [...values])];
}

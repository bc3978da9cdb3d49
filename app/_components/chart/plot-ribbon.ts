import type uPlot from 'uplot';
import type { ChartPalette } from './chart-palette';
import type { ChangeMark, ChangeSort } from './prepare-ribbon';

/** Space above the lines for change markers. */
export const RIBBON_PX = 14;

const HALF_PX = 3.5;

/** Draws a marker above the plot and a vertical line for each change. */
export function drawRibbon(
  chart: uPlot,
  marks: readonly ChangeMark[],
  { axis, cursor }: Pick<ChartPalette, 'axis' | 'cursor'>,
): void {
  const { ctx, bbox } = chart;
  const ratio = devicePixelRatio;
  ctx.save();
  ctx.lineWidth = ratio;
  ctx.strokeStyle = cursor;
  ctx.fillStyle = axis;
  for (const { atMs, sort } of marks) {
    const x = Math.round(chart.valToPos(atMs, 'x', true));
    if (x < bbox.left || x > bbox.left + bbox.width) continue;
    ctx.globalAlpha = 0.35;
    ctx.setLineDash([2 * ratio, 3 * ratio]);
    ctx.beginPath();
    ctx.moveTo(x + 0.5, bbox.top);
    ctx.lineTo(x + 0.5, bbox.top + bbox.height);
    ctx.stroke();
    ctx.globalAlpha = 1;
    ctx.setLineDash([]);
    ctx.beginPath();
    SHAPES[sort](ctx, { x, y: bbox.top - (HALF_PX + 2) * ratio, half: HALF_PX * ratio });
    ctx.fill();
  }
  ctx.restore();
}

interface Place {
  readonly x: number;
  readonly y: number;
  readonly half: number;
}

type Shape = (ctx: CanvasRenderingContext2D, place: Place) => void;

const diamond: Shape = (ctx, { x, y, half }) =>
  polygon(ctx, [
    [x, y - half],
    [x + half, y],
    [x, y + half],
    [x - half, y],
  ]);

const SHAPES: Readonly<Record<ChangeSort, Shape>> = {
  push: (ctx, { x, y, half }) =>
    polygon(ctx, [
      [x - half, y - half],
      [x + half, y - half],
      [x, y + half],
    ]),
  run: (ctx, { x, y, half }) =>
    polygon(ctx, [
      [x - half, y - half],
      [x + half, y],
      [x - half, y + half],
    ]),
  restart: (ctx, { x, y, half }) => ctx.arc(x, y, half, 0, 2 * Math.PI),
  silence: (ctx, { x, y, half }) => ctx.rect(x - half, y - half / 2, 2 * half, half),
  group: diamond,
  other: (ctx, { x, y, half }) => ctx.rect(x - half / 2, y - half, half, 2 * half),
};

function polygon(ctx: CanvasRenderingContext2D, points: readonly (readonly [number, number])[]) {
  for (const [x, y] of points) ctx.lineTo(x, y);
  ctx.closePath();
}

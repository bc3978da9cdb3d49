export interface SparklineBox {
  readonly width: number;
  readonly height: number;
  /** The value at the top edge; the bottom is zero. */
  readonly valueMax: number;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

/**
 * SVG path through evenly spaced values. Null breaks the line. An isolated value is a dot, drawn as
 * a zero-length stroke.
 */
export function sparklinePath(values: readonly (number | null)[], box: SparklineBox): string {
  return runsOf(values, box).map(lineThrough).join('');
}

/** SVG path for the area under the line. */
export function sparklineArea(values: readonly (number | null)[], box: SparklineBox): string {
  return runsOf(values, box)
    .map((run) => `${lineThrough(run)}V${box.height}H${run[0]?.x ?? 0}Z`)
    .join('');
}

function lineThrough(run: readonly Point[]): string {
  const [first, ...rest] = run.map(({ x, y }) => `${x} ${y}`);
  return `M${first}h0${rest.map((point) => `L${point}`).join('')}`;
}

/** Splits values into contiguous runs between gaps. */
function runsOf(values: readonly (number | null)[], box: SparklineBox): Point[][] {
  const stepX = box.width / Math.max(1, values.length - 1);
  const runs: Point[][] = [];
  let run: Point[] | undefined;
  for (const [index, value] of values.entries()) {
    if (value === null || !Number.isFinite(value)) {
      run = undefined;
      continue;
    }
    if (run === undefined) {
      run = [];
      runs.push(run);
    }
    const share = Math.min(1, Math.max(0, value / (box.valueMax || 1)));
    run.push({ x: round(index * stepX), y: round(box.height - share * box.height) });
  }
  return runs;
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}

import { RULE_STATUSES, type RuleStatusName } from '@/common/compliance/compliance-view';

/** Cell size in pixels. The column headers have the same width. */
export const CELL = { width: 24, height: 16 } as const;
const MARGIN = 3;

interface Look {
  /** Fraction of the cell height. Failures are taller, so status does not rely on colour. */
  readonly share: number;
  readonly className: string;
}

const LOOKS: Readonly<Partial<Record<RuleStatusName, Look>>> = {
  error: { share: 1, className: 'fill-critical' },
  drifted: { share: 1, className: 'fill-critical' },
  unknown: { share: 0.7, className: 'fill-unknown' },
  fixed: { share: 0.7, className: 'fill-warning' },
  'no-report': { share: 0.45, className: 'fill-stale' },
  waived: { share: 0.45, className: 'fill-line-strong' },
  pending: { share: 0.25, className: 'fill-line-strong' },
  compliant: { share: 0.25, className: 'fill-ok' },
};

export interface CellPath {
  readonly status: RuleStatusName;
  readonly className: string;
  readonly d: string;
}

/** Node status by its letter in a matrix row. */
export function statusAt(cells: string, at: number): RuleStatusName | undefined {
  return RULE_STATUSES[Number.parseInt(cells[at] ?? '', 10)];
}

/** One path per state, so a row of 300 nodes has as few elements as a row of 10. */
export function cellPaths(cells: string): CellPath[] {
  const drawn = new Map<RuleStatusName, string>();
  for (let at = 0; at < cells.length; at += 1) {
    const status = statusAt(cells, at);
    const look = status && LOOKS[status];
    if (status === undefined || look === undefined) continue;
    const [width, height] = [CELL.width - 2 * MARGIN, Math.round(CELL.height * look.share)];
    const box = `M${at * CELL.width + MARGIN} ${CELL.height - height}h${width}v${height}h-${width}z`;
    drawn.set(status, (drawn.get(status) ?? '') + box);
  }
  return [...drawn].map(([status, d]) => {
    return { status, d, className: LOOKS[status]?.className ?? '' };
  });
}

import { RULE_STATUSES, type RuleStatusName } from '@/common/compliance/compliance-view';

/** Cell size. The drawing scales to fit its container. */
export const CELL = { width: 4, height: 16 } as const;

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
  pending: { share: 0.2, className: 'fill-line-strong' },
  compliant: { share: 0.2, className: 'fill-ok' },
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

/** One path per state, so a row of 300 nodes costs as much as a row of 10. */
export function cellPaths(cells: string): CellPath[] {
  const drawn = new Map<RuleStatusName, string>();
  for (let at = 0; at < cells.length; ) {
    const status = statusAt(cells, at);
    let end = at + 1;
    while (end < cells.length && cells[end] === cells[at]) end += 1;
    const look = status && LOOKS[status];
    if (status !== undefined && look !== undefined) {
      const height = CELL.height * look.share;
      const box = `M${at * CELL.width} ${CELL.height - height}h${(end - at) * CELL.width}v${height}H${at * CELL.width}z`;
      drawn.set(status, (drawn.get(status) ?? '') + box);
    }
    at = end;
  }
  return [...drawn].map(([status, d]) => {
    return { status, d, className: LOOKS[status]?.className ?? '' };
  });
}
